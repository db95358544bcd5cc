package io.quorate.app.process;

/** What a node does besides storing the replicated log. */
public enum NodeMode {
    /** Monitors servers, runs recoveries and serves the API. */
    ALL,
    /** Serves the key-value store and monitors no servers. */
    KEY_VALUE_ONLY
}
