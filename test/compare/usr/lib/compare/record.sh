# What the agents of a comparison share. They write to a directory that all hosts see, so the log has the true order of their calls.
shared=/var/lib/compare
read -r host < /proc/sys/kernel/hostname
call=$host.$$

# begin KIND NAME ACTION: records a call, with everything that the agent was given
begin() {
    streams=
    for number in 0 1 2; do
        if [ -p /proc/$$/fd/$number ]; then streams="$streams pipe"
        elif [ -S /proc/$$/fd/$number ]; then streams="$streams socket"
        else streams="$streams file"
        fi
    done
    {
        env
        echo "process.streams=${streams# }"
        printf process.files=; ulimit -Sn
        printf process.umask=; umask
        while read -r key first _; do
            case $key in Uid: | SigBlk: | SigIgn:) echo "process.${key%:}=$first" ;; esac
        done < /proc/$$/status
        printf %s "$input"
    } > "$shared/given/$call"
    echo "begin $call $host $*" >> $shared/log
}

finish() {
    echo "end $call $1" >> $shared/log
    exit "$1"
}

# find_fault NAME ACTION: sets $fault to the exit code that the scenario asks for, to "hang", or to nothing
find_fault() {
    fault=
    for file in "$shared/faults/$1.$2.$host" "$shared/faults/$1.$2.any"; do
        [ -f "$file" ] || continue
        read -r fault often < "$file"
        [ "$often" = always ] || rm -f "$file"
        return
    done
}

obey_fault() {
    [ -n "$fault" ] || return 0
    [ "$fault" != hang ] || sleep 600
    echo "ocf-exit-reason:as the scenario says" >&2
    finish "$fault"
}
