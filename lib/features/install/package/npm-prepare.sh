# Runs before npm packs a checkout, also for an installation from git. No dependency may be there yet, so this cannot use Bun.
set -e

# npm leaves .git out.
if [ -e .git ] && command -v git > /dev/null && commit=$(git describe --always --abbrev=8 --exclude='*'); then
    git diff --quiet HEAD -- ':!test' || commit=$commit-dirty
    mkdir -p dist
    echo "$commit" > dist/commit
fi

# `npm install -g GIT-URL` prepares its temporary clone with a second `npm install`, which inherits -g by mistake. That one replaces the
# directory that the first is filling with a link to the clone, and the clone is deleted afterwards. So put a directory back.
# With --ignore-scripts, this script does not run: the link stays unless --install-links is given, and --version lacks the commit.
installed=$npm_config_global_prefix/lib/node_modules/quorate
case $PWD in
    */_cacache/tmp/git-clone*)
        if [ -L "$installed" ] && [ "$(readlink -f "$installed")" = "$(pwd -P)" ]; then
            rm "$installed"
            mkdir "$installed"
            touch "$installed/.dependencies-lost"
        fi
        ;;
esac
