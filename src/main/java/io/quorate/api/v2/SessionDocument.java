package io.quorate.api.v2;

/** The caller's permissions and the node's display settings. */
@Says("The caller's permissions and the node's display settings.")
public record SessionDocument(
        @Says("Empty if the authentication method has no user names.")
        String user,

        @Says("Whether the caller may request changes.") boolean mayWrite,
        @Says("Whether this node serves the raft resource.") boolean hasRaft,
        @Says("WebMessage; empty if not set.") String message,

        @Says("RemoveTextFromHostnameDisplay; empty if not set.")
        String hiddenHostText) {}
