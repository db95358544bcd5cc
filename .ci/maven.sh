# shellcheck shell=bash
# Runs Maven in the current directory, and repeats failed integration tests. Tested by .ci/test-maven.
# The caller sets $logs to an empty directory, calls `verify` or `run_executions` for each run of tests, and ends with
# `summarize_tests`.

: "${logs:?}"
readonly attempts=3
readonly max_passed_when_repeated=3
# With more failures than this in one Maven run, repeating them would only delay the result.
readonly max_repetitions=10
readonly reports=target/failsafe-reports
readonly aside_folder=$logs/aside
readonly max_message_lines=25
readonly max_summary_lines=120
touch "$logs/passed-when-repeated" "$logs/failed" "$logs/durations" "$logs/messages" "$logs/results"

# Runs a program in a session of its own, which ends with the calling shell. Linux divides the CPU among sessions first
# (sched(7), "autogroup"), so a program with many busy threads cannot starve the others. For the same reason $niceness
# is given to the session too. Bash ignores SIGINT and SIGQUIT in the background, which tests must not inherit.
in_own_session() {
    # shellcheck disable=SC2016 # The inner shell expands the arguments.
    setsid --wait setpriv --pdeathsig TERM env --default-signal=INT,QUIT sh -c '
        [ "$0" = 0 ] || { echo "$0" >/proc/self/autogroup; } 2>/dev/null
        exec nice -n "$0" "$@"' "${niceness:-0}" "$@"
}

# Retries after a failed download. Maven has its own retries, under two option names, but gives up at once on some errors.
# Calls that run at the same time need a $maven_log each.
maven() {
    local attempt log=${maven_log:-$logs/maven}
    for attempt in $(seq "$attempts"); do
        if in_own_session mvn --batch-mode --no-transfer-progress \
            -Dmaven.wagon.http.retryHandler.count=5 -Daether.connector.http.retryHandler.count=5 "$@" |
            tee "$log"; then
            return 0
        fi
        grep -qE '^\[ERROR\] (Failed to execute goal|Plugin|.*Non-resolvable).*Could not ((transfer|find) artifact|resolve dep)' \
            "$log" || return 1
        # A test's own message may quote a failed download.
        ! grep -qE '^\[(INFO|WARNING|ERROR)\] Tests run:.*(Failures|Errors): [1-9]' "$log" || return 1
        echo "a download failed (attempt $attempt of $attempts)"
    done
    return 1
}

# Prints tab-separated lines for the XML reports below a directory:
#   passed|failed|skipped, execution, class, test name
#   duration, seconds, class
#   failure, class#test name
#   message, a line of the preceding failure's message or stack trace
read_reports() {
    [[ -d $1 ]] || return 0
    # shellcheck disable=SC2016 # The dollar signs belong to awk.
    find "$1" -name 'TEST-*.xml' -exec awk -v OFS='\t' -v root="$1/" '
        function attribute(name) {
            if (!match($0, " " name "=\"[^\"]*\"")) return ""
            return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
        }
        function flush() {
            if (result != "") print result, execution, class, test
            result = ""
        }
        FNR == 1 {
            flush()
            quoted = in_failure = 0
            execution = substr(FILENAME, length(root) + 1)
            if (!sub(/\/.*/, "", execution)) execution = "default"
        }
        !quoted && /<testsuite / { seconds = attribute("time"); gsub(/,/, "", seconds); print "duration", seconds, attribute("name") }
        !quoted && /^ *<testcase / { flush(); result = "passed"; class = attribute("classname"); test = attribute("name") }
        !quoted && /^ *<(failure|error)[ >\/]/ { result = "failed"; in_failure = 1; print "failure", class "#" test }
        in_failure {
            line = $0
            if (!quoted) sub(/^ *<(failure|error)[^>]*>(<!\[CDATA\[)?/, "", line)
            if (sub(/(\]\]>)?<\/(failure|error)>$/, "", line) || (!quoted && /\/>$/)) in_failure = 0
            gsub(/[\t\r]/, " ", line)
            print "message", line
        }
        !quoted && /^ *<skipped/ && result == "passed" { result = "skipped" }
        # The output of a test is in CDATA sections, and may look like a report.
        {
            for (rest = $0; (at = index(rest, quoted ? "]]>" : "<![CDATA[")) > 0; quoted = !quoted) rest = substr(rest, at + 3)
        }
        END { flush() }' {} +
}

# Adds the output of read_reports to the totals of the summary.
count_results() {
    awk -F '\t' '$1 ~ /^(passed|failed|skipped)$/ { print $1 }' >>"$logs/results"
}

# Saves the failure messages in the reports below a directory for the summary, under a label.
keep_messages() {
    read_reports "$1" | awk -F '\t' -v label="$2" '
        $1 == "failure" { print $0 " (" label ")" }
        $1 == "message" && $2 !~ /^ *$/ && $2 !~ /^ +(at (java|javax|jdk|sun|com\.sun|org|akka|scala)\.|\.\.\. [0-9]+ more)/' \
        >>"$logs/messages"
}

# Prints the start of each saved message. The failures share the available lines equally. The last line of a message that is cut
# short is its innermost stack frame in the test class.
print_messages() {
    [[ -s $logs/messages ]] || return 0
    echo "Failure messages:"
    awk -F '\t' -v most="$max_message_lines" -v total="$max_summary_lines" '
        $1 == "failure" { title[++count] = $2; class = $2; sub(/[#$].*/, "", class) }
        $1 == "message" {
            text[count, ++lines[count]] = $2
            if (!(count in frame) && index($2, " at " class)) frame[count] = lines[count]
        }
        END {
            share = int(total / count) - 1
            share = share > most ? most : share < 3 ? 3 : share
            for (i = 1; i <= count && i * (share + 1) <= total; i++) {
                print "--- " title[i]
                for (n = 1; n <= lines[i] && n <= share; n++) print "  " substr(text[i, n == share && frame[i] > n ? frame[i] : n], 1, 300)
            }
            if (i <= count) print "and " count - i + 1 " more failures"
        }' "$logs/messages"
}

# Whether the methods of a test class run in a fixed order, so that each may depend on the earlier ones.
is_ordered() {
    local outer=${1%%\$*}
    grep -qs '@TestMethodOrder' "src/test/java/${outer//.//}.java"
}

# Whether the given number of failed tests is the only reason why Maven failed, in each of the runs in $logs/failed-runs.
only_integration_tests_failed() {
    local log summary counted=0
    while IFS= read -r log; do
        grep -qE '^\[ERROR\] Failed to execute goal [^ ]*:maven-failsafe-plugin:[^ ]*:verify ' "$log" || return 1
    done <"$logs/failed-runs"
    while IFS= read -r summary; do
        # A crashed JVM leaves a message in the summary.
        grep -q 'timeout="false"' "$summary" && ! grep -qE '<failureMessage[^>]*>[^<]' "$summary" || return 1
        counted=$((counted + $(awk -F '[<>]' '$2 == "errors" || $2 == "failures" { sum += $3 } END { print sum + 0 }' "$summary")))
    done < <(find "$reports" -name failsafe-summary.xml)
    (($1 > 0 && $1 == counted))
}

# Runs one test method alone, or the whole class if the method is "*". Succeeds if each of its invocations that had failed has now run and passed.
repeat() {
    local execution=$1 class=$2 method=$3 status=0
    shift 3
    local kept=target/repeated-reports/$class.${method/\*/all}
    mv "$reports" "$reports.first"
    maven "$@" "-Dit.test=$class#$method" failsafe:{integration-test,verify}"@$execution" </dev/null || status=1
    rm -rf "$kept"
    mkdir -p "$reports" target/repeated-reports
    mv "$reports" "$kept"
    mv "$reports.first" "$reports"
    keep_messages "$kept" repetition
    read_reports "$kept" | awk -F '\t' '$1 == "passed" { print $3 "#" $4 }' >"$logs/passed"
    awk -F '\t' -v class="$class" -v method="$method" '$2 == class && ($3 == method || method == "*") { print $2 "#" $4 }' \
        "$logs/failures" >"$logs/expected"
    ((status == 0)) && [[ -s $logs/expected ]] && ! grep -qvxFf "$logs/passed" "$logs/expected"
}

clear_reports() {
    rm -rf "$reports" target/surefire-reports
    : >"$logs/failed-runs"
}

# `mvn verify` with the given options. See judge_reports for the status.
verify() {
    clear_reports
    maven verify "$@" || echo "$logs/maven" >>"$logs/failed-runs"
    judge_reports "$@"
}

# run_aside OPTION...
# Runs unit tests of a project that is built. They get a build folder of their own, so other tests can run at the same time.
run_aside() {
    mkdir -p "$aside_folder" && cp -a target/classes target/test-classes "$aside_folder" &&
        maven_log=$logs/maven-aside maven surefire:test -DfailIfNoTests "-Dbuild.folder=$aside_folder" "$@"
}

# run_executions "EXECUTION..." OPTION...
# Runs executions of Failsafe at the same time, in a project that is built. $selected_tests, in the syntax of
# -Dit.test, replaces the tests of the execution. See judge_reports for the status.
run_executions() {
    local executions=$1 execution log running=()
    shift
    clear_reports
    for execution in $executions; do
        log=$logs/maven-$execution
        {
            maven_log=$log maven "$@" -DfailIfNoTests ${selected_tests:+"-Dit.test=$selected_tests"} \
                failsafe:{integration-test,verify}"@$execution" || echo "$log" >>"$logs/failed-runs"
        } &
        running+=($!)
    done
    wait "${running[@]}"
    judge_reports "$@"
}

# Fails for anything but failed integration tests. Those are repeated with the given options, and left to
# summarize_tests to judge.
judge_reports() {
    local execution class method
    { read_reports target/surefire-reports && read_reports "$reports"; } >"$logs/reported"
    awk -F '\t' '$1 == "duration"' "$logs/reported" >>"$logs/durations"
    count_results <"$logs/reported"
    read_reports "$reports" |
        awk -F '\t' -v OFS='\t' '$1 == "failed" { method = $4; sub(/[([{].*/, "", method); print $2, $3, method == "" ? "-" : method, $4 }' \
            >"$logs/failures"
    [[ -s $logs/failed-runs || -s $logs/failures ]] || return 0
    keep_messages target/surefire-reports "unit test"
    keep_messages "$reports" "first run"
    if ! only_integration_tests_failed "$(wc -l <"$logs/failures")"; then
        awk -F '\t' '{ print $2 "#" $3 " (not repeated: the build failed for another reason too)" }' "$logs/failures" >>"$logs/failed"
        return 1
    fi
    while IFS=$'\t' read -r execution class method _; do
        if [[ ! $method =~ ^[[:alpha:]_][[:alnum:]_]*$ || $method =~ ^(initialization|execution)Error$ ]]; then
            method=-
        elif is_ordered "$class"; then
            method='*'
        fi
        printf '%s\t%s\t%s\n' "$execution" "$class" "$method"
    done <"$logs/failures" | sort -u >"$logs/methods"
    while IFS=$'\t' read -r execution class method; do
        if [[ $method == - ]]; then
            echo "$class (not repeated: failed outside a test method)" >>"$logs/failed"
        elif (($(wc -l <"$logs/methods") > max_repetitions)); then
            echo "$class#$method (not repeated: more than $max_repetitions tests failed)" >>"$logs/failed"
        else
            printf '\n--- Repeating %s#%s\n' "$class" "$method"
            if repeat "$execution" "$class" "$method" "$@"; then
                echo "$class#$method" >>"$logs/passed-when-repeated"
            else
                echo "$class#$method (did not pass when repeated)" >>"$logs/failed"
            fi
        fi
    done <"$logs/methods"
}

# Lists the slowest classes, the repeated tests and the failure messages of all Maven runs. Fails if the integration tests did.
summarize_tests() {
    local status=0 count
    # The durations of these tests mean little, because they may have run at a low priority.
    read_reports "$aside_folder/surefire-reports" | count_results
    keep_messages "$aside_folder/surefire-reports" "unit test"
    echo "Slowest test classes:"
    awk -F '\t' '{ sum[$3] += $2 } END { for (class in sum) printf "%7.1f s  %s\n", sum[class], class }' "$logs/durations" |
        sort -rn | sed -n 1,20p
    count=$(wc -l <"$logs/passed-when-repeated")
    echo "Tests that passed only when repeated: $count (at most $max_passed_when_repeated are allowed)"
    sed 's/^/  /' "$logs/passed-when-repeated"
    ((count <= max_passed_when_repeated)) || status=1
    if [[ -s $logs/failed ]]; then
        echo "Failed integration tests:"
        sed 's/^/  /' "$logs/failed"
        status=1
    fi
    awk '{ n[$1]++ } END { printf "Before repetitions, %d tests passed, %d failed and %d were skipped\n", n["passed"], n["failed"], n["skipped"] }' \
        "$logs/results"
    print_messages
    return "$status"
}
