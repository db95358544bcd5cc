# shellcheck shell=bash
# What .ci/run and .ci/slice share: stages that fail without ending the run, the summary, and the slices of long tests.

logs=$(mktemp -d)
readonly logs
# shellcheck source=maven.sh
source .ci/maven.sh

# The time that the last test of a slice may take.
readonly long_test_seconds=480

# The optimising compiler pays off only for Error Prone.
readonly given_maven_options=${MAVEN_OPTS:-}
export MAVEN_OPTS="$given_maven_options -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m"

integration_options=(-Pintegration)
# Hundreds of data directories are copied and synced. SQLite's native library is loaded from there too.
free_bytes=$(findmnt --noheadings --first-only --bytes --output AVAIL /dev/shm || echo 0)
if ((free_bytes > 8 * 1024 ** 3)) && ! grep -q ' /dev/shm .*noexec' /proc/mounts; then
    integration_options+=(-Dtest.tmp=/dev/shm)
fi

section() {
    printf '\n=== %s (%d:%02d)\n' "$*" $((SECONDS / 60)) $((SECONDS % 60))
}

record_failure() {
    echo "$1" >>"$logs/failed-stages"
    section "FAILED: $1"
}

# stage NAME COMMAND...
# Bash ignores `set -e` in the command, so a function must return the status of each step that can fail.
stage() {
    local before
    section "$1"
    before=$(head -n 1 /proc/stat)
    "${@:2}" || record_failure "$1"
    print_cpu_use "$before"
}

# Compares the first line of /proc/stat with an earlier copy. A stage that leaves no time idle or to the background gets
# shorter only by doing less work.
print_cpu_use() {
    awk -v earlier="$1" 'NR == 1 {
        split(earlier, before)
        for (i = 2; i <= 9; i++) total += ticks[i] = $i - before[i]
        if (total > 0) printf "CPU: %d%% idle, %d%% background\n", 100 * (ticks[5] + ticks[6]) / total, 100 * ticks[3] / total
    }' /proc/stat
}

# Starts a stage whose output is printed when it ends. A stage that never gets to remove its file has failed.
background_stage() {
    local unfinished
    unfinished=$(mktemp "$logs/unfinished-stage.XXXXXX")
    echo "$1 (did not finish)" >"$unfinished"
    {
        local output status=0
        output=$("${@:2}" 2>&1) || status=$?
        printf '%s\n%s\n' "$(section "$1")" "$output"
        ((status == 0)) || record_failure "$1"
        rm "$unfinished"
    } &
}

# wait_for_stage PID
# The status of `wait` means nothing here. Bash forgets a job that has ended when a later child gets the same process ID,
# and the tests use up all IDs many times in a run.
wait_for_stage() {
    wait "$1" 2>/dev/null || true
}

# Also after a failure, the output ends with the summary of the tests.
finish() {
    local status=$? job
    for job in $(jobs -pr); do
        stop_tree "$job"
    done
    find "$logs" -maxdepth 1 -name 'unfinished-stage.*' -exec cat {} + >>"$logs/failed-stages"
    section "Summary"
    summarize_tests || status=1
    if [[ -s $logs/failed-stages ]]; then
        echo "Failed stages:"
        sed 's/^/  /' "$logs/failed-stages"
        status=1
    fi
    rm -rf "$logs"
    if ((status == 0)); then section "Passed"; else section "Failed"; fi
    exit "$status"
}

stop_tree() {
    local child children
    children=$(cat "/proc/$1/task/$1/children" 2>/dev/null) || true
    kill "$1" 2>/dev/null || true
    for child in $children; do
        stop_tree "$child"
    done
}

summarize_at_exit() {
    trap finish EXIT
    # Without these, `finish` would see the status of the last command that completed, and report success.
    trap 'exit 129' HUP
    trap 'exit 130' INT
    trap 'exit 143' TERM
}

# --- what was skipped -------------------------------------------------------------------------------------------------

# One line for each skipped test in the reports of a folder: its class, its name, the reason.
skipped_in() {
    local report
    for report in "$1"/TEST-*.xml "$1"/*/TEST-*.xml; do
        [[ -f $report ]] || continue
        awk '
            /<testcase / {
                test = $0
                class = $0
                sub(/.*<testcase name="/, "", test); sub(/".*/, "", test)
                sub(/.*classname="/, "", class); sub(/".*/, "", class)
            }
            /<skipped/ {
                reason = "no reason given"
                if (match($0, /message="[^"]*"/)) reason = substr($0, RSTART + 9, RLENGTH - 10)
                else if (match($0, /Exception: .*/)) reason = substr($0, RSTART + 11)
                sub(/\]\]>.*/, "", reason)
                print class "." test ": " reason
            }' "$report"
    done
}

report_skipped() {
    section "Skipped tests"
    skipped_in target/surefire-reports >"$logs/skipped-unit"
    skipped_in target/failsafe-reports >"$logs/skipped-it"
    if [[ ! -s $logs/skipped-unit && ! -s $logs/skipped-it ]]; then
        echo "none"
        return
    fi
    cat "$logs/skipped-unit" "$logs/skipped-it"
    # What the kernel or a container forbids cannot be installed, nor can what brings MySQL 8.4; everything else can.
    local accepted='not allowed here|the time of the slice is used up'
    command -v micromamba >/dev/null || accepted+='|fetch-servers mysql-8.4'
    if [[ ${CI:-} == true ]] && grep -qvE "$accepted" "$logs/skipped-it"; then
        echo "an integration test was skipped, and CI=true"
        return 1
    fi
}

# --- long tests ------------------------------------------------------------------------------------------------------

# Prints the slice and the name of each long test. The tests must be compiled.
list_long_tests() {
    maven --quiet dependency:build-classpath "-Dmdep.outputFile=$logs/classpath" >&2 &&
        "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "target/test-classes:target/classes:$(<"$logs/classpath")" io.quorate.LongTestSlices
}

# The first digit of a commit's hash selects the slice.
print_slice() {
    list_long_tests | awk -v slice="${1:0:1}" '$1 == slice { print $2 }'
}

# run_slice HASH SECONDS
# Starts no test after that time. The hash also shuffles the tests, so that not always the same ones are left out.
run_slice() {
    local hash=${1:0:8} start_seconds=$2 tests status=0
    tests=$(print_slice "$hash") || return 1
    printf 'Slice %s. To repeat it: .ci/slice %s\n%s\n' "${hash:0:1}" "$hash" "${tests:-no tests}"
    [[ -n $tests ]] || return 1
    selected_tests=${tests//$'\n'/,} run_executions serial "${integration_options[@]}" -Dtest.tags=long \
        -Dfailsafe.runOrder=random "-Dfailsafe.runOrder.random.seed=$((16#$hash))" \
        "-Dquorate.sliceSeconds=$start_seconds" "-Dfailsafe.timeout=$((start_seconds + long_test_seconds))" || status=1
    report_skipped && return "$status"
}
