# The commands that must work in a fresh clone begin with this file.

# Otherwise Bun keeps what it has transpiled in the home directory.
export BUN_RUNTIME_TRANSPILER_CACHE_PATH="$PWD/node_modules/.cache/bun"
# A proxy would look for the tests' servers on its own host.
export no_proxy="${no_proxy:-$NO_PROXY}"
export no_proxy="${no_proxy:+$no_proxy,}localhost,127.0.0.1"
export NO_PROXY="$no_proxy"
[ -d node_modules ] || echo "Installing Bun and the other tools into node_modules" >&2
# With NODE_ENV=production, npm would leave out Bun and the other tools. An older npm would rewrite the lock, and the tree would count as changed.
npm install --no-save --include=dev --no-audit --no-fund --loglevel=error > /dev/null
