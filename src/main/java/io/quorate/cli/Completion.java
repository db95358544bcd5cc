package io.quorate.cli;

import java.util.ArrayList;
import java.util.List;

/** Generates shell completion scripts for commands, options, clusters, servers and jobs. */
final class Completion {

    private static final String BASH = """
        # %1$s: source this file, or write it to /etc/bash_completion.d/%1$s
        _quorate_client() {
          # Split the line at spaces only. Bash also splits at colons, which occur in host:port.
          local -a typed
          # Omit -r, so that a name with escaped characters stays one word. The read builtin performs no expansion.
          read -a typed <<<"${COMP_LINE:0:COMP_POINT}"
          [[ ${COMP_LINE:0:COMP_POINT} != *[[:space:]] ]] || typed+=('')
          local last=$((${#typed[@]} - 1)) command='' i
          local current=${typed[last]} previous=${typed[last-1]}
          for ((i = 1; i < last; i++)); do
            case ${typed[i]} in
              -c|--command) command=${typed[i+1]} ;;
              -*) ;;
              *) [[ -n $command || ${typed[i-1]} == -* ]] || command=${typed[i]} ;;
            esac
          done
          local words='' listing='' name
          case $previous in
            -c|--command|help) words='%2$s' ;;
            --output) words='text table json' ;;
            --color) words='auto always never' ;;
            -R|--promotion-rule) words='prefer neutral prefer_not must_not' ;;
            --role) words='viewer operator admin' ;;
            --token-file|--file) compopt -o default 2>/dev/null ;;
            --user|--since|--limit|--expires|%6$s) ;;
            -a|--alias|--clusters) listing=clusters-alias ;;
            -i|-d|-s|--to|--instance|--destination|--server) listing=all-instances ;;
            *)
              if [[ $current == -* ]]; then
                words='%3$s'
              elif [[ -z $command ]]; then
                words='%2$s'
              else
                case $command in
                  completion) words='bash zsh' ;;
                  tokens) [[ $previous != tokens ]] || words='create list revoke' ;;
                  alerts) words='test' ;;
                  %7$s) words=$("$1" jobs --output text --timeout 1 2>/dev/null | cut -f1 | grep -x '[0-9]*') ;;
                  apply) compopt -o default 2>/dev/null ;;
                  %4$s) listing=clusters-alias ;;
                  *) listing=all-instances ;;
                esac
              fi ;;
          esac
          mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
          # Names from the server are untrusted. Avoid compgen -W, which would run commands embedded in them,
          # and quote each name, because bash inserts completions unquoted.
          if [[ -n $listing ]]; then
            while IFS= read -r name; do
              if [[ -n $name && $name == "$current"* ]]; then
                printf -v name %%q "$name"
                COMPREPLY+=("$name")
              fi
            done < <("$1" "$listing" --output text --timeout 1 2>/dev/null | sed $'s/,/\\\\\\n/')
          fi
          # Bash replaces only the text after the last colon, so remove the prefix from each completion.
          if [[ $current == *:* && $COMP_WORDBREAKS == *:* ]]; then
            COMPREPLY=("${COMPREPLY[@]#"${current%%:*}:"}")
          fi
        }
        complete -F _quorate_client %1$s
        """;

    private static final String ZSH = """
        #compdef %1$s
        # %1$s: save this script as _%1$s in a directory listed in $fpath
        _quorate_client() {
          local -a commands
          commands=(
        %5$s
          )
          case ${words[CURRENT-1]} in
            -c|--command|help) _describe command commands; return ;;
            --output) compadd text table json; return ;;
            --color) compadd auto always never; return ;;
            -R|--promotion-rule) compadd prefer neutral prefer_not must_not; return ;;
            --role) compadd viewer operator admin; return ;;
            --token-file|--file) _files; return ;;
            --user|--since|--limit|--expires|%6$s) return ;;
            --server) compadd -- ${(f)"$("${words[1]}" all-instances --output text --timeout 1 2>/dev/null)"}; return ;;
          esac
          if (( CURRENT == 2 )) && [[ $PREFIX != -* ]]; then
            _describe command commands
          elif [[ $PREFIX == -* ]]; then
            compadd -- %3$s
          else
            case ${words[2]} in
              completion) compadd bash zsh ;;
              tokens) (( CURRENT == 3 )) && compadd create list revoke ;;
              alerts) compadd test ;;
              %7$s) compadd -- ${(f)"$("${words[1]}" jobs --output text --timeout 1 2>/dev/null | cut -f1)"} ;;
              apply) _files ;;
              %4$s)
                compadd -- ${(f)"$("${words[1]}" clusters-alias --output text --timeout 1 2>/dev/null |
                  sed $'s/,/\\\\\\n/')"} ;;
              *) compadd -- ${(f)"$("${words[1]}" all-instances --output text --timeout 1 2>/dev/null)"} ;;
            esac
          fi
        }
        _quorate_client "$@"
        """;

    private static final String FREE_TEXT_JOB_OPTIONS =
            "--at|--window|--concurrency|--host|--data-center|--to-version|--warm-up|--restart-timeout";

    private Completion() {}

    /** @param shell bash or zsh */
    static String script(String shell, CommandTable table, String program) {
        String template = switch (shell) {
            case "bash" -> BASH;
            case "zsh" -> ZSH;
            default -> throw new UsageError("completion '" + shell + "': expected bash or zsh");
        };
        List<String> names = new ArrayList<>();
        List<String> commandDescriptions = new ArrayList<>();
        List<String> clusterCommands = new ArrayList<>();
        for (Command command : table.all()) {
            names.add(command.name());
            commandDescriptions.add(
                    "    '" + command.name() + ":" + command.summary().replace("'", "'\\''") + "'");
            List<PathTemplate.Variable> variables = command.path().variables();
            if (!variables.isEmpty() && variables.get(0).name().startsWith("cluster")) {
                clusterCommands.add(command.name());
            }
        }
        List<String> options = new ArrayList<>();
        for (Option option : Option.values()) {
            options.add("--" + option.longName());
        }
        return template.formatted(
                        program,
                        String.join(" ", names),
                        String.join(" ", options),
                        String.join("|", clusterCommands),
                        String.join("\n", commandDescriptions),
                        FREE_TEXT_JOB_OPTIONS,
                        "job|pause-job|resume-job|cancel-job")
                .stripTrailing();
    }
}
