package io.quorate.service.api.v2;

import io.quorate.model.Secret;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

@ApiDoc("Which MySQL passwords of the responding node have a given digest.")
public record PasswordCheckDocument(
        @ApiDoc("The node's ID.") String node,

        @ApiDoc("The keys whose active value matches: MySQLTopologyPassword, ReplicationPassword, both or neither.")
        List<String> keys) {

    /** The prefix matters: a password's plain SHA-256 is enough to log in with {@code caching_sha2_password}. */
    public static Secret digestOf(Secret password) {
        try {
            return Secret.of(HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(("quorate:" + password.reveal()).getBytes(StandardCharsets.UTF_8))));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
