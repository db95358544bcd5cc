package io.quorate.app.process;

/** What a node does besides keeping its log. */
public enum NodeMode {
    /** Watches servers, answers, repairs. */
    ALL,
    /** Answers only; knows of no servers. */
    KEYS_ONLY
}
