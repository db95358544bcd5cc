# shellcheck shell=bash
# Sourced by bin/quorate: chooses the JVM's heap and compiler from the limits of the host, container or systemd unit.

# Sets cores and memory_mb to the lowest limits that apply to this process; 0 if unknown.
# Also sets host_memory_mb, and huge_pages to the kernel's setting for transparent huge pages.
#   read_limits ROOT   ROOT is the folder that holds proc and sys
read_limits() {
  local root=$1 controllers group folder quota period bytes kilobytes
  cores=$(env -u OMP_NUM_THREADS -u OMP_THREAD_LIMIT nproc 2>/dev/null) || cores=0
  { read -r _ kilobytes _ <"$root/proc/meminfo"; } 2>/dev/null || kilobytes=0
  host_memory_mb=$((kilobytes / 1024))
  memory_mb=$host_memory_mb
  { read -r huge_pages <"$root/sys/kernel/mm/transparent_hugepage/enabled"; } 2>/dev/null || huge_pages=''
  [ -r "$root/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers group; do
    # A parent's limit applies too. In a container, only the top folder may exist.
    while :; do
      folder=$root/sys/fs/cgroup/$controllers$group quota='' period='' bytes=''
      {
        read -r quota period <"$folder/cpu.max" ||
          { read -r quota <"$folder/cpu.cfs_quota_us" && read -r period <"$folder/cpu.cfs_period_us"; } || true
        read -r bytes <"$folder/memory.max" || read -r bytes <"$folder/memory.limit_in_bytes" || true
      } 2>/dev/null
      [[ ! "$quota $period" =~ ^[0-9]+\ [1-9][0-9]*$ ]] || lower_limit cores $(((quota + period - 1) / period))
      [[ ! $bytes =~ ^[0-9]{1,18}$ ]] || lower_limit memory_mb $((bytes >> 20))
      [[ $group == */* ]] || break
      group=${group%/*}
    done
  done <"$root/proc/self/cgroup"
}

lower_limit() {
  if [ "${!1}" -eq 0 ] || [ "$2" -lt "${!1}" ]; then printf -v "$1" %s "$2"; fi
}

# Adds to options. docs/sizing.md explains the choices.
#   add_sizing_options COMMAND
add_sizing_options() {
  # The young generation starts at 24 MB and grows with the old one. Its survivor spaces are large, because they must
  # hold the last probe result of every server.
  options+=(-XX:NewSize=24m -XX:NewRatio=2 -XX:SurvivorRatio=3 -XX:TargetSurvivorRatio=90
    -XX:MinHeapFreeRatio=40 -XX:MaxHeapFreeRatio=50 -Xss512k -XX:ReservedCodeCacheSize=128m)
  # The first full collection makes the young generation half as large as the old one, which suits 5,000 servers if the
  # heap starts at 176 MB. Unused heap takes no memory. The JVM would not start with a lower maximum, which an operator
  # may choose. From 30% of the memory on, as in the image, the maximum is enough.
  local chosen="${QUORATE_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  if ((memory_mb >= 1024)) && [[ ! ${chosen//MaxRAMPercentage=[3-9][0-9]/} =~ -Xmx|MaxHeapSize|MaxRAM ]]; then
    options+=(-Xms176m)
  else
    options+=(-Xms48m)
  fi
  # In this mode, the kernel gives huge pages only to programs that ask for them.
  if [[ $huge_pages == *'[madvise]'* ]] && ((memory_mb >= 1024)); then
    options+=(-XX:+UseTransparentHugePages)
  fi
  # The JVM runs a full collection whenever 15% of the code cache has been filled, as can happen during a failover.
  options+=(-XX:SweeperThreshold=75)
  # The JVM would not start if the operator's maximum were below the minimum.
  [[ ${QUORATE_JAVA_OPTS:-} != *MaxHeapFreeRatio* ]] || options+=(-XX:MinHeapFreeRatio=10)
  # Older JVMs miss the limit of a parent group, and every limit on Linux 6.12 and later. Java 26 deprecates the option.
  # shellcheck disable=SC2154 # choose_java sets release
  if ((memory_mb != host_memory_mb && release < 26)); then
    options+=("-XX:MaxRAM=${memory_mb}m")
  fi
  if ((memory_mb > 0 && memory_mb < 4096)); then
    options+=("-XX:MaxRAMPercentage=$((memory_mb > 2048 ? 102400 / memory_mb : 50))")
  fi
  case $cores:$1:${QUORATE_JAVA_OPTS:-} in
    *:kv:* | *:hraftd:* | *TieredStopAtLevel=4*) ;;
    [12]:*) options+=(-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.3) ;;
  esac
}
