package io.quorate.config.keys;

/** The kind of value that a key takes. The comment on each constant gives the Java type of the parsed value. */
public enum KeyType {
    /** {@link Boolean}. */
    FLAG("true/false"),
    /** {@link Integer}, within the bounds of the key. */
    INTEGER("whole number"),
    /** {@link Double}, within the bounds of the key. */
    NUMBER("number"),
    /** {@link String}. */
    TEXT("text"),
    /** {@link String}, one of the key's allowed words, in the letter case in which the key declares it. */
    WORD("word"),
    /** {@link io.quorate.model.Secret}. */
    SECRET("secret"),
    /** {@link String}, a regular expression or empty. */
    PATTERN("pattern"),
    /** {@link java.util.List} of {@link String}. */
    TEXTS("list of strings"),
    /**
     * {@link java.util.List} of {@link io.quorate.config.hooks.HookDefinition}: shell commands with placeholders, or webhooks.
     */
    COMMANDS("list of commands"),
    /** {@link java.util.List} of regular expressions, as text. */
    PATTERNS("list of patterns"),
    /** {@link java.util.List} of regular expressions on {@code host:port}, or exact IP addresses, as text. */
    HOST_PATTERNS("list of host patterns"),
    /** {@link java.util.List} of cluster names, aliases or expressions, as text. */
    CLUSTER_FILTERS("list of cluster filters"),
    /** {@link java.util.Map} from {@link String} to {@link String}, in the order of the file. */
    MAPPING("object"),
    /**
     * {@link java.util.Map} of hook sets by name. Each set maps a {@link io.quorate.config.hooks.HookPoint} to a list of
     * hooks, as in {@link #COMMANDS}.
     */
    HOOK_SETS("object of hook sets"),
    /** {@link java.util.Map} of {@link io.quorate.model.alerts.Receiver} by name. Contains secrets. */
    ALERT_RECEIVERS("object of receivers"),
    /** {@link java.util.Map} of {@link io.quorate.model.proxies.ProxyDefinition} by name. Contains secrets. */
    PROXIES("object of proxies");

    private final String label;

    KeyType(String label) {
        this.label = label;
    }

    /** The type's name in the manual. */
    public String label() {
        return label;
    }

    /** Whether a value is a list. */
    public boolean isList() {
        return switch (this) {
            case TEXTS, COMMANDS, PATTERNS, HOST_PATTERNS, CLUSTER_FILTERS -> true;
            case FLAG, INTEGER, NUMBER, TEXT, WORD, SECRET, PATTERN, MAPPING, HOOK_SETS, ALERT_RECEIVERS, PROXIES ->
                false;
        };
    }
}
