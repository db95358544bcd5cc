package io.quorate.api.v2;

@ApiDoc("The caller's permissions and the node's display settings.")
public record SessionDocument(
        @ApiDoc("Empty if the authentication method has no user names.")
        String user,

        @ApiDoc("Whether the caller may request changes.") boolean mayWrite,

        @ApiDoc("Whether this node serves /api/v2/raft.") boolean hasRaft,

        @ApiDoc("The value of the WebMessage setting; empty if not set.")
        String message,

        @ApiDoc("The value of the RemoveTextFromHostnameDisplay setting; empty if not set.")
        String hiddenHostText) {}
