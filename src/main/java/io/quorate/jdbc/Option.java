package io.quorate.jdbc;

/** The driver's own settings. All other settings go to the driver that it wraps. */
enum Option {
    TOKEN("quorateToken", "", "An API token with the role viewer. The default is the variable QUORATE_TOKEN."),
    TOKEN_FILE("quorateTokenFile", "", "A file with the token. It is read again for each new stream."),
    USER("quorateUser", "", "The user for nodes with basic authentication, in place of a token."),
    PASSWORD("quoratePassword", "", "The password of that user."),
    TLS("quorateTls", "", "Whether the nodes use HTTPS. By default, all do except those on loopback."),
    CA_FILE("quorateCaFile", "", "A PEM file with the CA of the nodes. Implies HTTPS."),
    CERTIFICATE_FILE("quorateCertificateFile", "", "A PEM file with a client certificate. Implies HTTPS."),
    KEY_FILE("quorateKeyFile", "", "The PKCS #8 key of the client certificate."),
    READ_REPLICAS("quorateReadReplicas", "false", "Whether read-only connections use replicas."),
    SEEDS("quorateSeeds", "", "The cluster's servers, for a start while no node answers."),
    WAIT_MILLISECONDS("quorateWaitMilliseconds", "30000", "How long a call waits for a usable server."),
    MOVE_AFTER_CALL("quorateMoveAfterCall", "false", "Declares that stored procedures leave no state in the session.");

    final String key;
    final String defaultValue;
    final String description;

    Option(String key, String defaultValue, String description) {
        this.key = key;
        this.defaultValue = defaultValue;
        this.description = description;
    }
}
