# shellcheck shell=bash
# Sourced by the programs in bin/, which build Quorate on first use.

# Runs Maven without tests or lint, and prints its progress and errors to standard error.
#   quick_maven CHECKOUT GOAL...
quick_maven() (
  set -o pipefail
  cd "$1" || exit
  shift
  # This build is too short to gain from the optimising compiler.
  MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m ${MAVEN_OPTS:-}" mvn --batch-mode -Pquick "$@" 2>&1 9>&- | {
    downloads=0
    while IFS= read -r line; do
      case $line in
        *'Downloading from '*)
          ((downloads++ % 100)) || printf '  %3d s  downloading dependencies (file %d)\n' "$SECONDS" "$downloads" ;;
        *'[INFO] Compiling '*) printf '  %3d s  compiling\n' "$SECONDS" ;;
        *'[INFO] Building jar: '*) printf '  %3d s  packaging %s\n' "$SECONDS" "${line##*/}" ;;
        *'[INFO]'* | *'[WARNING]'* | $'\e'*m) ;;
        *) printf '%s\n' "$line" ;;
      esac
    done
  } >&2
)
