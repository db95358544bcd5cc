package io.quorate.jdbc;

import io.quorate.client.ClientSettings;
import io.quorate.client.ClientTls;
import io.quorate.client.Credentials;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** How to ask the nodes about one cluster. Connections with equal values share a stream. Absent texts are empty. */
record NodeAccess(
        List<URI> endpoints,
        String alias,
        String token,
        String tokenFile,
        String user,
        String password,
        String caFile,
        String certificateFile,
        String keyFile) {

    /** Short, because the nodes are tried in turn. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Reads the files, which may have been renewed. */
    ClientSettings load() throws SQLException {
        ClientSettings settings = ClientSettings.of(
                        endpoints.stream().map(URI::toString).toArray(String[]::new))
                .withConnectTimeout(TIMEOUT)
                .withLeaderTimeout(TIMEOUT);
        try {
            if (!caFile.isEmpty() || !certificateFile.isEmpty()) {
                settings = settings.withTls(ClientTls.context(path(caFile), "", path(certificateFile), path(keyFile)));
            }
            if (!user.isEmpty()) {
                return settings.with(Credentials.basic(user, password));
            }
            if (tokenFile.isEmpty()) {
                return token.isEmpty() ? settings : settings.with(Credentials.apiToken(token));
            }
            return settings.with(Credentials.apiToken(
                    Files.readString(Path.of(tokenFile)).replace("\uFEFF", "").strip()));
        } catch (IOException e) {
            // The value is not shown, because it may be a token that was given to the wrong setting.
            throw SqlErrors.badSetting(
                    "the file that " + Option.TOKEN_FILE.key + " names cannot be read as UTF-8 text ("
                            + e.getClass().getSimpleName() + "); check its path and its permissions");
        } catch (IllegalArgumentException e) {
            throw SqlErrors.badSetting(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<Path> path(String file) {
        return file.isEmpty() ? Optional.empty() : Optional.of(Path.of(file));
    }

    @Override
    public String toString() {
        return "cluster '" + alias + "' at " + endpoints;
    }
}
