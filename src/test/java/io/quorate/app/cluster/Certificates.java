package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** Creates CAs and certificates with openssl, valid for {@code days}. Aborts the test if openssl is missing. */
public record Certificates(Path folder, int days) {

    private static final List<String> NEW_KEY_OPTIONS =
            List.of("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes");

    /**
     * The PEM files of an issued certificate.
     *
     * @param certificate the issued certificate
     * @param key its private key, in PKCS #8
     * @param authority the CA's certificate
     */
    public record IssuedCertificate(Path certificate, Path key, Path authority) {}

    public Certificates(Path folder) {
        this(folder, 365);
    }

    public void createAuthority(String name) throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("req", "-x509", "-days", String.valueOf(days), "-subj", "/CN=" + name));
        arguments.addAll(NEW_KEY_OPTIONS);
        arguments.addAll(List.of("-keyout", name + ".key", "-out", name + ".crt"));
        runOpenssl(arguments);
    }

    /** @param subjectAltName the subject alternative name in openssl's syntax, such as {@code IP:127.0.0.1} */
    public IssuedCertificate issue(String authority, String name, String subjectAltName)
            throws IOException, InterruptedException {
        List<String> csrArguments = new ArrayList<>(List.of("req", "-subj", "/CN=" + name));
        csrArguments.addAll(NEW_KEY_OPTIONS);
        csrArguments.addAll(List.of("-keyout", name + ".key", "-out", name + ".csr"));
        runOpenssl(csrArguments);
        Files.writeString(folder.resolve(name + ".ext"), "subjectAltName=" + subjectAltName + "\n");
        runOpenssl(List.of(
                "x509",
                "-req",
                "-in",
                name + ".csr",
                "-CA",
                authority + ".crt",
                "-CAkey",
                authority + ".key",
                "-CAcreateserial",
                "-days",
                String.valueOf(days),
                "-extfile",
                name + ".ext",
                "-out",
                name + ".crt"));
        return new IssuedCertificate(
                folder.resolve(name + ".crt"), folder.resolve(name + ".key"), folder.resolve(authority + ".crt"));
    }

    public void runOpenssl(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(arguments);
        Path log = folder.resolve("openssl.log");
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            Assumptions.abort("openssl is not installed: " + e.getMessage());
            return;
        }
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    }
}
