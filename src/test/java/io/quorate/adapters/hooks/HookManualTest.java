package io.quorate.adapters.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the hook reference page against the code. */
class HookManualTest {

    private static final Path MANUAL = Path.of("docs/reference/recovery/hooks.md");

    @Test
    void thePlaceholderTableMatchesTheCode() throws IOException {
        String manual = Files.readString(MANUAL);

        assertThat(manual)
                .as("replace the placeholder table in %s with the expected text", MANUAL)
                .contains("<!-- placeholders -->\n" + Placeholder.table() + "<!-- /placeholders -->");
    }

    @ParameterizedTest
    @EnumSource
    void listsEveryHookPointAndWhetherItCanVeto(HookPoint point) throws IOException {
        assertThat(Files.readString(MANUAL)).contains("\n| `" + point.key() + "` | ");
        assertThat(point.canVeto())
                .as("the manual says that every hook but a Post… hook can veto")
                .isEqualTo(!point.key().startsWith("Post"));
        assertThat(HookPoint.ofKey(point.key())).contains(point);
    }
}
