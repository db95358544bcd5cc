package io.quorate.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the sandbox's monitoring account has exactly the documented grants. Otherwise the integration
 * tests would not show that those grants are sufficient.
 */
class DocumentedGrantsTest {

    private static final Pattern GRANT =
            Pattern.compile("(?:--(?: from ([\\d.]+))?(?: before ([\\d.]+))?\\n)?(GRANT [^;]+);");

    @ParameterizedTest
    @CsvSource({
        "MySQL,50722",
        "MySQL,80012",
        "MySQL,80031",
        "MySQL,80400",
        "MySQL,90700",
        "MariaDB,101100",
        "MariaDB,110405"
    })
    void theSandboxAccountHasExactlyTheDocumentedGrants(String product, int version) throws IOException {
        String page = Files.readString(Path.of("docs/prepare-servers.md"));
        int start = page.indexOf("### " + product + "\n");
        List<String> documentedGrants = GRANT.matcher(page.substring(start, page.indexOf("\n#", start)))
                .results()
                .filter(grant -> appliesTo(grant, version))
                .map(grant -> grant.group(3).replaceAll("\\s+", " "))
                .toList();
        assertThat(SandboxAccounts.monitorGrants(product.equals("MariaDB"), version))
                .containsExactlyInAnyOrderElementsOf(documentedGrants);
    }

    private static boolean appliesTo(MatchResult grant, int version) {
        return (grant.group(1) == null || version >= versionNumber(grant.group(1)))
                && (grant.group(2) == null || version < versionNumber(grant.group(2)));
    }

    private static int versionNumber(String version) {
        return Stream.of(version.split("\\.")).mapToInt(Integer::parseInt).reduce(0, (sum, part) -> sum * 100 + part);
    }
}
