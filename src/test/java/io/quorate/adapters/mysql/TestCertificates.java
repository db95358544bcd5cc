package io.quorate.adapters.mysql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** A certificate authority and its certificates, generated in a folder by {@code openssl}. */
public record TestCertificates(Path folder, String authority) {

    public static TestCertificates create(Path folder, String authority) throws IOException, InterruptedException {
        Files.createDirectories(folder);
        TestCertificates certificates = new TestCertificates(folder, authority);
        certificates.runOpenssl(List.of(
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-days",
                "365",
                "-subj",
                "/CN=" + authority,
                "-keyout",
                certificates.pathAsString("ca-key.pem"),
                "-out",
                certificates.pathAsString("ca.pem")));
        return certificates;
    }

    /**
     * Creates {@code name.pem} and the PKCS#8 key {@code name-key.pem} for a subject alternative name such as
     * {@code IP:127.0.0.1}.
     */
    public TestCertificates issueCertificate(String name, String alternativeName)
            throws IOException, InterruptedException {
        Path extensions = Files.writeString(folder.resolve(name + ".ext"), "subjectAltName=" + alternativeName + "\n");
        runOpenssl(List.of(
                "req",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=" + name,
                "-keyout",
                pathAsString(name + "-key.pem"),
                "-out",
                pathAsString(name + ".csr")));
        runOpenssl(List.of(
                "x509",
                "-req",
                "-days",
                "365",
                "-in",
                pathAsString(name + ".csr"),
                "-CA",
                pathAsString("ca.pem"),
                "-CAkey",
                pathAsString("ca-key.pem"),
                "-CAcreateserial",
                "-extfile",
                extensions.toString(),
                "-out",
                pathAsString(name + ".pem")));
        return this;
    }

    /** Converts the key to PKCS#1, as {@code name-key1.pem}. */
    Path convertKeyToPkcs1(String name) throws IOException, InterruptedException {
        runOpenssl(List.of(
                "rsa",
                "-traditional",
                "-in",
                pathAsString(name + "-key.pem"),
                "-out",
                pathAsString(name + "-key1.pem")));
        return folder.resolve(name + "-key1.pem");
    }

    public Path path(String file) {
        return folder.resolve(file);
    }

    private String pathAsString(String name) {
        return folder.resolve(name).toString();
    }

    private void runOpenssl(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(arguments);
        Path log = folder.resolve("openssl.log");
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            Assumptions.abort("cannot generate test certificates: openssl is not installed");
            return;
        }
        if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException("openssl " + arguments + ": " + Files.readString(log));
        }
    }
}
