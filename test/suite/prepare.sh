# The commands that must work in a fresh clone begin with this file.

# Otherwise Bun keeps what it has transpiled in the home directory.
export BUN_RUNTIME_TRANSPILER_CACHE_PATH="$PWD/node_modules/.cache/bun"
# With NODE_ENV=production, npm would leave out Bun and the other tools.
npm install --include=dev --no-audit --no-fund --loglevel=error
