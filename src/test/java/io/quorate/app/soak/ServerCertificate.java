package io.quorate.app.soak;

import io.quorate.app.cluster.Certificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A TLS certificate for MariaDB and MySQL 5.7, deleted on close. MySQL 8 generates its own certificate. */
final class ServerCertificate implements AutoCloseable {

    private final List<Path> folders = new ArrayList<>();

    /** Creates the files and returns the server options that use them. */
    List<String> issue() {
        try {
            Path folder = Files.createTempDirectory("quorate-tls");
            folders.add(folder);
            Certificates certificates = new Certificates(folder);
            // The TLS library of MySQL 5.7 reads only RSA keys in PKCS #1.
            certificates.runOpenssl(List.of("genrsa", "-traditional", "-out", "key.pem", "2048"));
            certificates.runOpenssl(List.of(
                    "req", "-x509", "-days", "365", "-subj", "/CN=server", "-key", "key.pem", "-out", "cert.pem"));
            return List.of("ssl=ON", "ssl-cert=" + folder.resolve("cert.pem"), "ssl-key=" + folder.resolve("key.pem"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while creating a certificate", e);
        }
    }

    @Override
    public void close() {
        for (Path folder : folders) {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
                Files.delete(folder);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
