package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import io.quorate.service.users.PasswordHashes;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class HashPasswordCommandTest {

    private final StringWriter out = new StringWriter();

    private int runWithInput(String input) {
        InputStream originalInput = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return Main.commandLine()
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(new StringWriter()))
                    .execute("hash-password");
        } finally {
            System.setIn(originalInput);
        }
    }

    @Test
    void hashesTheFirstLineOfStandardInput() {
        assertThat(runWithInput("pässword with spaces \nignored")).isZero();

        assertThat(PasswordHashes.matches(
                        "pässword with spaces ", out.toString().strip()))
                .isTrue();
    }

    @Test
    void refusesAnEmptyPassword() {
        assertThat(runWithInput("")).isEqualTo(1);
        assertThat(out.toString()).isEmpty();
    }
}
