# Sourced by the scripts that test an installation.
failed=0

# check NAME COMMANDS: every line of the commands has to succeed; prints their output otherwise. As always in a shell, a
# failure counts only at the end of a list with &&, and not after !, so such lists and negations come last, or use `fails`.
check() {
  local output status
  # Not as the condition of an `if`, which would turn -e off.
  output=$(
    set -e
    eval "$2" 2>&1
  )
  status=$?
  if [ "$status" = 0 ]; then
    echo "ok    $1"
  else
    echo "FAIL  $1"
    sed 's/^/      /' <<<"$output" | tail -n 20
    failed=1
  fi
}

fails() { if "$@"; then return 1; fi; }

# eventually SECONDS COMMANDS
eventually() { timeout "$1" bash -c "until $2; do sleep 0.5; done"; }
