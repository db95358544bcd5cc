package io.quorate.adapters.mysql;

import io.quorate.model.Secret;
import io.quorate.model.ServerVersion;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The account and TLS files with which a replica logs in to its source. An empty string leaves the channel's value
 * unchanged.
 *
 * @param user never empty
 * @param tlsKey has an effect only together with {@code tlsCert}
 */
public record ReplicationCredentials(String user, Secret password, String tlsCa, String tlsCert, String tlsKey) {

    public ReplicationCredentials {
        if (user.isEmpty()) {
            throw new IllegalArgumentException("The user name of a replication account must not be empty");
        }
    }

    public static ReplicationCredentials of(String user, Secret password) {
        return new ReplicationCredentials(user, password, "", "", "");
    }

    /** Why {@code CHANGE REPLICATION SOURCE TO} would reject the password. The reason never contains the password. */
    public Optional<String> passwordRejectionReason(ServerVersion version) {
        int maxPasswordBytes = version.isMariaDb() ? 96 : 32;
        if (password.reveal().getBytes(StandardCharsets.UTF_8).length > maxPasswordBytes) {
            return Optional.of("the password is longer than " + maxPasswordBytes + " bytes");
        }
        return !version.isMariaDb() && password.reveal().contains("\n")
                ? Optional.of("the password contains a line break")
                : Optional.empty();
    }
}
