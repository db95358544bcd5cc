package io.quorate.cli;

import java.util.Locale;
import java.util.Optional;

/** The command-line options. Those with a short flag come from orchestrator-client. */
enum Option {
    COMMAND('c', "COMMAND", "command to run, as in orchestrator-client"),
    INSTANCE('i', "HOST[:PORT]", "server, search text or pool members"),
    DESTINATION('d', "HOST[:PORT]", "new source, or replica to promote (also -s, --to)"),
    ALIAS('a', "CLUSTER", "cluster alias, name or member"),
    OWNER('o', "NAME", "owner of a downtime or maintenance; default: current user"),
    REASON('r', "TEXT", "reason for a downtime, maintenance, acknowledgement or job"),
    DURATION('u', "LENGTH", "length of a downtime or maintenance: 30s, 10m, 2h, 1d; default: 10m"),
    PROMOTION_RULE('R', "RULE", "prefer, neutral, prefer_not or must_not"),
    TAG('t', "TAG", "name or name=value; for a job, selects the clusters in which a server has the tag"),
    POOL('l', "POOL", "name of a pool"),
    HOSTNAME('H', "NAME", "virtual host name, or part of a node's address"),
    DEFAULT_PORT('D', "PORT", "port for servers given without a port; default: 3306"),
    API('U', "ADDRESSES", "node addresses, separated by spaces"),
    PATH('P', "PATH", "API path, after /api/"),
    QUERY('q', "STATEMENT", "statement to run while replication is stopped"),
    AUTH('b', "USER:PASSWORD", "basic authentication"),
    HEADERS_AUTH('e', "HEADER:VALUE", "header to send with every request"),
    BINLOG('n', "FILE[:POSITION]", "binary log file or coordinates"),
    SECONDS('S', "SECONDS", "replication delay"),
    HELP('h', "[COMMAND]", "shows help"),
    PATTERN("REGEX", "only servers whose host:port matches"),
    NAME("NAME", "a new alias"),
    PROCESS("NUMBER", "process list ID"),
    UID("UID", "recovery number or UID"),
    FILE("FILE", "YAML or JSON file to apply; - for standard input"),
    TOPIC("COMMAND", "command to describe"),
    SHELL("bash|zsh", "shell to generate completion for"),
    OUTPUT("text|table|json", "default: table on a terminal, otherwise text"),
    WATCH("[SECONDS]", "repeats the command; default: every 2 s"),
    ONCE("", "makes top print its display once as plain text and exit"),
    COLOR("auto|always|never", "default: auto, which respects NO_COLOR"),
    DRY_RUN("", "shows the plan without running it"),
    CLONE("", "replaces all data on the former primary, like rebuild --erase"),
    REWIND("", "undoes the errant transactions of the former primary, without a copy"),
    ERASE("", "confirms that add-replica or rebuild may delete all data on the server"),
    DISCARD_ERRANT("", "erases a server or its binary logs even if its errant transactions cannot be exported"),
    BANDWIDTH("MIB", "limits a copy to this many MiB per second"),
    DONOR("HOST[:PORT]", "the server to copy; default: a healthy replica"),
    FORCE("", "purges binary logs that may still be needed"),
    EXACT("", "takes the host name as written, even if a known name only adds a domain to it"),
    PLAN("ID", "runs the plan from a dry run; fails if the plan has changed since"),
    ALL("", "makes help list every command and option"),
    YES("", "does not ask before a failover, a job or an erasure; a script needs it to erase"),
    JOB("ID", "the number of a job"),
    AT("TIME", "start time with a zone: '2030-03-01 03:00 Europe/Berlin', 2030-03-01T02:00Z, or now"),
    WINDOW("LENGTH", "how long after --at the job may still start; default: 5m"),
    CONCURRENCY("NUMBER", "how many clusters a job works on at a time; default: 1"),
    SKIP_BLOCKED("", "leaves out the clusters that have obstacles, instead of refusing the job"),
    HOST("HOST", "the host to move the primaries off"),
    DATA_CENTER("NAME", "the data center to move the primaries out of"),
    BACK("", "makes the earlier primaries the primaries again"),
    TO_VERSION("VERSION", "the version that every server must report after its upgrade, such as 8.4"),
    WARM_UP("LENGTH", "how long a restarted server runs before it becomes the primary; default: 60s"),
    RESTART_TIMEOUT("LENGTH", "how long a server may take to restart, and again to catch up; default: 15m"),
    DETACH("", "returns at once, instead of following the job"),
    FOLLOW("", "prints the job's progress until it ends or stops"),
    ACCEPT_WARNINGS("", "continues despite the warnings that stopped the job"),
    SERVER("HOST[:PORT]", "only the events of this server"),
    USER("NAME", "only the changes that this user requested"),
    SINCE("LENGTH|TIME", "only events since then: 30m, 2h, 7d, 2026-03-01 or 2026-03-01T10:00:00Z"),
    LIMIT("NUMBER", "the most events to print; default: 50, or all with --since"),
    ROLE("viewer|operator|admin", "role of a new token; default: viewer"),
    CLUSTERS("ALIAS,...", "the clusters of a job, or those that a new token is limited to"),
    EXPIRES("LENGTH", "lifetime of a new token: 12h, 90d; default: 30d"),
    TOKEN("TOKEN", "an API token or access token; other users of this host can see it"),
    TOKEN_FILE("FILE", "a file that contains the token"),
    CA("FILE", "trusted certificates: PEM, PKCS#12 or JKS"),
    CERT("FILE", "client certificate: PEM, PKCS#12 or JKS"),
    KEY("FILE", "client private key: PEM, PKCS#8"),
    TIMEOUT("SECONDS", "how long to retry; default: 10");

    private final char letter;
    private final String valuePlaceholder;
    private final String description;

    Option(char letter, String valuePlaceholder, String description) {
        this.letter = letter;
        this.valuePlaceholder = valuePlaceholder;
        this.description = description;
    }

    Option(String valuePlaceholder, String description) {
        this('\0', valuePlaceholder, description);
    }

    /**
     * The long name, such as {@code promotion-rule}. The paths in {@code commands.txt} refer to the option by this
     * name.
     */
    String longName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Optional<String> shortFlag() {
        return letter == '\0' ? Optional.empty() : Optional.of("-" + letter);
    }

    /** The placeholder for the value in the help; empty if the option takes no value. */
    String valuePlaceholder() {
        return valuePlaceholder;
    }

    String description() {
        return description;
    }

    boolean takesValue() {
        return !valuePlaceholder.isEmpty();
    }

    /**
     * Whether the option's value may be omitted. If such a value is given, it must be attached with {@code =}, as in
     * {@code --watch=5}.
     */
    boolean isValueOptional() {
        return valuePlaceholder.startsWith("[");
    }

    /** Finds an option by its long name, which may follow one dash or two, as in orchestrator-client. */
    static Optional<Option> ofLongName(String name) {
        if (name.equals("to")) {
            return Optional.of(DESTINATION);
        }
        for (Option option : values()) {
            if (option.longName().equals(name)) {
                return Optional.of(option);
            }
        }
        return Optional.empty();
    }

    static Optional<Option> ofLetter(char letter) {
        if (letter == 's') {
            return Optional.of(DESTINATION);
        }
        for (Option option : values()) {
            if (option.letter == letter && letter != '\0') {
                return Optional.of(option);
            }
        }
        return Optional.empty();
    }
}
