package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorate.UserManual;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the client library and the JDBC driver keep the released types and members that the manual shows. At each release, run
 * {@link #main} with that release's classes on the class path.
 */
class ReleasedClientTest {

    static List<String> libraries() {
        return List.of("client", "jdbc");
    }

    /** Adds the signatures of the classes on the class path to the files, and removes none. */
    public static void main(String[] arguments) throws IOException {
        for (String library : libraries()) {
            Set<String> signatures = new TreeSet<>(signatures(library));
            signatures.addAll(Files.readAllLines(file(library)));
            Files.write(file(library), signatures);
        }
    }

    private static Path file(String library) {
        return Path.of("src/test/resources/released", library + "-signatures.txt");
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void everyReleasedSignatureInTheManualStillExists(String library) throws IOException {
        UserManual manual = UserManual.read();
        List<String> releasedSignatures = Files.readAllLines(file(library)).stream()
                .filter(signature -> manual.shows(simpleName(signature)))
                .toList();
        List<String> currentSignatures = signatures(library);

        assertThat(releasedSignatures)
                .isNotEmpty()
                .filteredOn(line -> !currentSignatures.contains(line))
                .isEmpty();
    }

    /** The name of the method or field, or of the type for a constructor or a supertype. */
    private static String simpleName(String signature) {
        return signature
                .replaceFirst("\\(.*|(?<=^public \\S{1,200}) extends .*", "")
                .replaceFirst(".*[ .$]", "");
    }

    private static List<String> signatures(String library) {
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.quorate." + library).stream()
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
