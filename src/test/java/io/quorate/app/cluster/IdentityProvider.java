package io.quorate.app.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** Runs npm's {@code oidc-provider} on loopback, with the accounts of {@code src/test/oidc-provider/provider.mjs}. */
record IdentityProvider(Process process, String issuer) implements AutoCloseable {

    private static final Path FOLDER = Path.of("src/test/oidc-provider");
    private static final String ISSUER_PREFIX = "issuer ";

    /** Installs the provider if necessary. Aborts the test if npm is missing. */
    static IdentityProvider start(String clientSecret, String redirectUrl) throws IOException {
        install();
        Process process = new ProcessBuilder(
                        "node", FOLDER.resolve("provider.mjs").toString(), clientSecret, redirectUrl)
                .redirectErrorStream(true)
                .start();
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        StringBuilder messages = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(ISSUER_PREFIX)) {
                return new IdentityProvider(process, line.substring(ISSUER_PREFIX.length()));
            }
            messages.append(line).append('\n');
        }
        throw new IOException("the identity provider exited:\n" + messages);
    }

    private static void install() throws IOException {
        // npm writes this file last.
        Path installed = FOLDER.resolve("node_modules/.package-lock.json");
        Path lockFile = FOLDER.resolve("package-lock.json");
        if (Files.exists(installed)
                && Files.getLastModifiedTime(installed).compareTo(Files.getLastModifiedTime(lockFile)) >= 0) {
            return;
        }
        Assumptions.assumeTrue(Commands.succeeds("npm", "--version"), "npm is not installed (Debian: npm)");
        Commands.run(
                "npm",
                "ci",
                "--prefix",
                FOLDER.toString(),
                "--include=dev",
                "--ignore-scripts",
                "--no-audit",
                "--no-fund");
    }

    void stop() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        stop();
    }
}
