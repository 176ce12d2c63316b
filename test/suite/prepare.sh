# The npm scripts that must work in a fresh clone begin with this file.

# Otherwise Bun keeps what it has transpiled in the home directory.
export BUN_RUNTIME_TRANSPILER_CACHE_PATH="$PWD/node_modules/.cache/bun"
npm install --no-audit --no-fund --loglevel=error
