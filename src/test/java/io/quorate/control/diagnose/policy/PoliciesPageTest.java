package io.quorate.control.diagnose.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/reference/recovery/policies.md} lists each setting. To regenerate the page, run with
 * {@code -Dquorate.write=true}.
 */
class PoliciesPageTest {

    private static final Path PAGE = Path.of("docs/reference/recovery/policies.md");
    private static final String TABLE_START_MARKER = "<!-- settings -->\n";
    private static final String TABLE_END_MARKER = "<!-- end of settings -->";

    @Test
    void thePageListsEachSettingWithItsKeys() throws IOException {
        StringBuilder table = new StringBuilder("| Setting | Value | Inherited from | Meaning |\n|---|---|---|---|\n");
        for (Setting setting : Setting.ALL) {
            String keys = setting.keys().stream().map(key -> "`" + key + "`").collect(Collectors.joining(", "));
            table.append("| `" + setting.label() + "` | " + setting.expectation() + " | " + keys + " | "
                    + (hasItsOwnMeaning(setting) ? setting.description() + " |\n" : "|\n"));
        }
        String page = Files.readString(PAGE);
        int tableStart = page.indexOf(TABLE_START_MARKER) + TABLE_START_MARKER.length();
        int tableEnd = page.indexOf(TABLE_END_MARKER);
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(PAGE, page.substring(0, tableStart) + table + page.substring(tableEnd));
            return;
        }
        assertThat(page.substring(tableStart, tableEnd)).isEqualTo(table.toString());
    }

    /** The configuration reference already has the description of every other setting. */
    private static boolean hasItsOwnMeaning(Setting setting) {
        Key<?> key = setting.keys().getFirst();
        return key.policyName().isEmpty() && !key.description().equals(setting.description());
    }
}
