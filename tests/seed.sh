# Sourced by tests/run and tests/all, which define fail. A seed has at most nine digits, as faults/upgrade requires.

new_seed() {
  echo $(((RANDOM << 15 | RANDOM) % 999999999 + 1))
}

check_seed() {
  [[ $1 =~ ^[1-9][0-9]{0,8}$ ]] || fail "--seed needs a number from 1 to 999999999, not '$1'"
}
