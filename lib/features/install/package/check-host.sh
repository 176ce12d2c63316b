# Ends with an error unless Quorate can run on this host. It changes nothing.
# The program cannot tell this itself: without glibc it does not load, and on an old processor it dies of an illegal instruction.
refuse() {
    echo "Quorate cannot run on this host: $1." >&2
    exit 1
}

libc=$(LC_ALL=C getconf GNU_LIBC_VERSION 2> /dev/null || LC_ALL=C ldd --version 2>&1 | sed 1q)
case $libc in
    *musl*) refuse "it needs glibc 2.28 or later, but this host has musl" ;;
    *" 2."[0-9] | *" 2."[0-9].* | *" 2.1"[0-9] | *" 2.1"[0-9].* | *" 2.2"[0-7] | *" 2.2"[0-7].*)
        refuse "it needs glibc 2.28 or later, as in RHEL 8 or Debian 10, but this host has glibc ${libc##* }" ;;
    *" "[2-9].[0-9]*) ;;
    *) refuse "it needs glibc 2.28 or later, and neither getconf nor ldd finds a glibc" ;;
esac

if [ "$(uname -m)" = x86_64 ]; then
    case "$(sed -n '/^flags/{p;q;}' /proc/cpuinfo 2> /dev/null) " in
        *" sse4_2 "*) ;;
        # An image for other hosts is often built without /proc.
        " ") echo "Quorate needs a processor with SSE 4.2; /proc/cpuinfo does not say whether this is one." >&2 ;;
        *) refuse "it needs a processor with SSE 4.2. In a virtual machine, choose the model host, x86-64-v2 or Nehalem instead of kvm64 or qemu64" ;;
    esac
fi

# Debian's policy denies executable memory by default, RHEL's only on request. An upgrade is not
# refused: that host may have a rule of its own.
selinux() { [ "$(cut -c1 "/sys/fs/selinux/$1" 2> /dev/null)" = "$2" ]; }
if selinux enforce 1 && [ ! -e /usr/lib/quorate ]; then
    denied="SELinux denies it executable memory. This allows it: setsebool -P"
    if selinux booleans/allow_execmem 0; then refuse "$denied allow_execmem on"; fi
    if selinux booleans/deny_execmem 1; then refuse "$denied deny_execmem off"; fi
fi
