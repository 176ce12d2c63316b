#!/bin/sh
# The command `quorate` of an installation with npm. It runs dist/quorate, and compiles it first if npm was not allowed to.
set -e

# Not a link to dist/quorate itself, because npm makes its links before that file exists.
root=$(dirname "$(dirname "$(readlink -f "$0")")")
if [ ! -x "$root/dist/quorate" ]; then sh "$root/lib/features/install/package/npm-build.sh" >&2; fi
exec "$root/dist/quorate" "$@"
