package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.Certificates;
import io.quorate.config.Finding.Severity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests keys and certificates in the formats that openssl writes. */
class TlsFilesTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    static Path folder;

    private final ConfigFiles files = new ConfigFiles(folder);

    @BeforeAll
    static void createKeysAndCertificates() throws Exception {
        openssl("genrsa -traditional -out rsa.key 2048");
        openssl("genrsa -out other-rsa.key 2048");
        openssl("ecparam -name prime256v1 -genkey -out ec.key");
        openssl("ecparam -name prime256v1 -genkey -out other-ec.key");
        openssl("genpkey -algorithm ed25519 -out ed.key");
        for (String keyType : List.of("rsa", "ec", "ed")) {
            openssl("req -x509 -subj /CN=node -key %s.key -out %s.crt".formatted(keyType, keyType));
        }
        Files.writeString(folder.resolve("empty"), "");
        Files.writeString(
                folder.resolve("corrupt.key"),
                Files.readString(folder.resolve("rsa.key")).replaceFirst("\n.{64}", ""));
    }

    private static void openssl(String arguments) throws Exception {
        new Certificates(folder).runOpenssl(List.of(arguments.split(" ")));
    }

    private List<Finding> checkTlsFiles(String certificate, String key, String passphrase) {
        Configuration configuration =
                files.loadValid("{\"UseSSL\": true, \"SSLCertFile\": \"%s\", \"SSLPrivateKeyFile\": \"%s\"}"
                        .formatted(certificate, key));
        return TlsFileChecks.of(
                configuration,
                folder,
                file -> passphrase.isEmpty() ? Optional.empty() : Optional.of(passphrase.toCharArray()));
    }

    @ParameterizedTest
    @CsvSource({"rsa.crt, ec.key, 0", "missing.crt, ec.key, 1", "rsa.crt, other-ec.key, 1", "empty, missing.key, 2"})
    void checksTheFilesOfAProxy(String authority, String key, int errors) {
        Configuration configuration = files.loadValid("""
                {"Proxies": {"lb": {"type": "haproxy", "clusters": ["shop"], "address": "lb:9999",
                  "caFile": "%s", "certFile": "ec.crt", "keyFile": "%s"}}}""".formatted(authority, key));

        assertThat(ProxyFileChecks.of(configuration, folder, _ -> Optional.empty()))
                .hasSize(errors)
                .allMatch(Finding::isError);
    }

    private int checkConfigExitCode() {
        files.write("backend.json", "{\"BackendDB\": \"sqlite\", \"SQLite3DataFile\": \"quorate.db\"}");
        return CheckConfig.run(List.of(Path.of("a.json"), Path.of("backend.json")), files.configEnvironment())
                .exitCode();
    }

    @ParameterizedTest
    @CsvSource({"rsa", "ec", "ed"})
    void readsTraditionalAndPkcs8Keys(String keyType) throws Exception {
        openssl("pkcs8 -topk8 -nocrypt -out pkcs8.key -in " + keyType + ".key");
        assertThat(checkTlsFiles(keyType + ".crt", keyType + ".key", "")).isEmpty();
        assertThat(checkTlsFiles(keyType + ".crt", "pkcs8.key", "")).isEmpty();
        assertThat(checkConfigExitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "rsa, rsa -traditional -aes256",
        "ec, ec -des3",
        "rsa, pkcs8 -topk8 -v2 aes-256-cbc",
        "ec, pkcs8 -topk8 -v1 PBE-SHA1-3DES",
        "ed, pkcs8 -topk8 -scrypt"
    })
    void anEncryptedKeyNeedsItsPassphrase(String keyType, String command) throws Exception {
        openssl(command + " -passout pass:hunter2 -out encrypted.key -in " + keyType + ".key");
        assertThat(checkTlsFiles(keyType + ".crt", "encrypted.key", "hunter2")).isEmpty();
        assertThat(checkTlsFiles(keyType + ".crt", "encrypted.key", "hunter3"))
                .singleElement()
                .matches(Finding::isError)
                .asString()
                .doesNotContain("hunter");
        assertThat(checkTlsFiles(keyType + ".crt", "encrypted.key", ""))
                .extracting(Finding::severity)
                .containsExactly(Severity.WARNING);
    }

    @Test
    void readsCombinedAndReformattedFiles() throws Exception {
        String keyAndCertificate =
                Files.readString(folder.resolve("rsa.key")) + Files.readString(folder.resolve("rsa.crt"));
        for (String text : List.of(
                "\uFEFF" + keyAndCertificate.replace("\n", "\r\n"),
                keyAndCertificate.indent(4),
                keyAndCertificate.replace('\n', ' '),
                "Bag Attributes\n" + keyAndCertificate)) {
            files.write("both.pem", text);
            assertThat(checkTlsFiles("both.pem", "both.pem", "")).isEmpty();
        }
        openssl("x509 -in rsa.crt -outform der -out rsa.der");
        assertThat(checkTlsFiles("rsa.der", "rsa.key", "")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "rsa.crt, missing, SSLPrivateKeyFile",
        "rsa.crt, rsa.crt, SSLPrivateKeyFile",
        "rsa.crt, corrupt.key, SSLPrivateKeyFile",
        "rsa.crt, other-rsa.key, SSLPrivateKeyFile",
        "ec.crt, other-ec.key, SSLPrivateKeyFile",
        "rsa.crt, ec.key, SSLPrivateKeyFile",
        "empty, rsa.key, SSLCertFile",
        "rsa.key, rsa.key, SSLCertFile"
    })
    void checkConfigNamesTheUnusableFile(String certificate, String key, String expectedConfigKey) {
        assertThat(checkTlsFiles(certificate, key, ""))
                .extracting(Finding::key)
                .containsExactly(Optional.of(expectedConfigKey));
        assertThat(checkConfigExitCode()).isEqualTo(1);
    }
}
