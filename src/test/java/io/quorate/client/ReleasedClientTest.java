package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the client library stays binary compatible with earlier releases. At each release, add the new
 * signatures to {@code client-signatures.txt}; never remove any.
 */
class ReleasedClientTest {

    @Test
    void everyReleasedSignatureStillExists() throws IOException {
        List<String> releasedSignatures =
                Files.readAllLines(Path.of("src/test/resources/released/client-signatures.txt"));
        List<String> currentSignatures = signatures();

        assertThat(releasedSignatures)
                .isNotEmpty()
                .filteredOn(line -> !currentSignatures.contains(line))
                .isEmpty();
    }

    static List<String> signatures() {
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.quorate.client").stream()
                        .map(JavaClass::reflect)
                        .filter(type -> Modifier.isPublic(type.getModifiers()))
                        .flatMap(ReleasedClientTest::signaturesOf)
                        .filter(line -> line.startsWith("public ") || line.startsWith("protected "))
                        .map(line -> line.replaceAll("io\\.quorate\\.client\\.|java\\.lang\\.|synchronized ", ""))
                        .sorted()
                        .toList();
    }

    private static Stream<String> signaturesOf(Class<?> type) {
        Stream<String> supertypes = Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .map(parent -> "public " + type.getName() + " extends " + parent.getTypeName());
        return Stream.of(
                        supertypes,
                        Stream.of(type.getDeclaredConstructors()).map(Constructor::toGenericString),
                        Stream.of(type.getDeclaredMethods()).map(Method::toGenericString),
                        Stream.of(type.getDeclaredFields()).map(Field::toGenericString))
                .flatMap(lines -> lines);
    }
}
