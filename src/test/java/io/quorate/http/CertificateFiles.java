package io.quorate.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** A CA ({@code ca.pem}) and certificates that it signed for 127.0.0.1, created in a folder with {@code openssl}. */
public record CertificateFiles(Path folder) {

    public static CertificateFiles create(Path folder) throws IOException, InterruptedException {
        CertificateFiles files = new CertificateFiles(folder);
        files.openssl("req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=authority -keyout ca-key.pem -out ca.pem");
        return files;
    }

    /** Creates {@code name.pem} and {@code name-key.pem}. */
    public CertificateFiles issueCertificate(String name, String organizationalUnit)
            throws IOException, InterruptedException {
        Files.writeString(folder.resolve(name + ".ext"), "subjectAltName=IP:127.0.0.1\n");
        openssl("req -newkey rsa:2048 -nodes -subj /O=shop/OU=" + organizationalUnit + "/CN=" + name + " -keyout "
                + name + "-key.pem -out " + name + ".csr");
        openssl("x509 -req -days 365 -in " + name + ".csr -CA ca.pem -CAkey ca-key.pem -CAcreateserial -extfile " + name
                + ".ext -out " + name + ".pem");
        return this;
    }

    void openssl(String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(arguments.split(" ", -1)));
        Path log = folder.resolve("openssl.log");
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            Assumptions.abort("openssl is needed to create the certificates but is not installed");
            return;
        }
        if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException("openssl " + arguments + ": " + Files.readString(log));
        }
    }

    public HttpsSettings httpsSettings(String name, HttpsSettings.OrganizationalUnits... units) {
        return new HttpsSettings(
                folder.resolve(name + ".pem"),
                folder.resolve(name + "-key.pem"),
                java.util.Optional.of(folder.resolve("ca.pem")),
                false,
                List.of(units).stream().findFirst());
    }
}
