package io.quorate.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Issues certificates for the MySQL servers that have none.
 *
 * @param folder if empty, each certificate gets an authority of its own, and so cannot be verified
 */
public record ServerCertificates(Optional<SetupFolder> folder) {

    /** Writes a new key and its certificate to one private file. An existing file is kept, because it may be installed. */
    public void write(Path file, List<String> hosts, Instant now) throws IOException, GeneralSecurityException {
        if (Files.exists(file)) {
            return;
        }
        if (folder.isPresent() && !Files.exists(folder.get().authorityKey())) {
            throw new IOException(folder.get().authorityKey() + " is missing; put it back to issue a certificate");
        }
        CertificateAuthority authority = folder.isPresent()
                ? CertificateAuthority.read(
                        folder.get().authorityCertificate(), folder.get().authorityKey())
                : CertificateAuthority.create(now);
        KeyPair keys = CertificateAuthority.newKeys();
        String text = CertificateAuthority.pem(keys.getPrivate())
                + CertificateAuthority.pem(authority.issueForServer(hosts, keys.getPublic(), now));
        Files.writeString(
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))),
                text);
    }
}
