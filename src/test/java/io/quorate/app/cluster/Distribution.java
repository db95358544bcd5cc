package io.quorate.app.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.xml.sax.InputSource;

/** The output of {@code mvn -Pdist package}. A test that needs a missing file or tool is skipped. */
final class Distribution {

    static final String VERSION = readFromPom("/*/*[name()='version']");

    /** Saves CPU time in short-lived nodes. {@code quorate.rehearsal=false} disables the failover warm-up. */
    static final String JAVA_OPTIONS = "QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Dquorate.rehearsal=false";

    /** Short-lived programs need no start-up cache, which takes more time to build than it saves. */
    static final String NO_CACHE = "QUORATE_CACHE=/proc/none";

    private Distribution() {}

    static Path tarball() {
        return requireBuilt("quorate-" + VERSION + ".tar.gz");
    }

    static Path debianPackage() {
        return requireBuilt("quorate_" + VERSION.replace("-SNAPSHOT", "~snapshot") + "_all.deb");
    }

    static Path rpm() {
        String release = VERSION.endsWith("-SNAPSHOT") ? "-0.snapshot" : "-1";
        return requireBuilt("quorate-" + VERSION.replace("-SNAPSHOT", "") + release + ".noarch.rpm");
    }

    static Path billOfMaterials() {
        return requireBuilt("quorate-" + VERSION + ".cdx.json");
    }

    static Path checksums() {
        return requireBuilt("SHA256SUMS");
    }

    static Path clientRepository() {
        return requireBuilt("client-repository");
    }

    /** The coordinates of a plugin that Quorate's own build has downloaded. */
    static String mavenPlugin(String name) {
        return "org.apache.maven.plugins:" + name + ":"
                + readFromPom("//*[*[name()='artifactId']='" + name + "']/*[name()='version']");
    }

    static void assumeInstalled(String program) {
        assumeTrue(Commands.succeeds("sh", "-c", "command -v " + program), program + " is not installed");
    }

    private static Path requireBuilt(String name) {
        Path file = Path.of("target", name).toAbsolutePath();
        assumeTrue(Files.exists(file), file + " is not built; add -Pdist");
        return file;
    }

    private static String readFromPom(String xpath) {
        try {
            return XPathFactory.newInstance().newXPath().evaluate(xpath, new InputSource("pom.xml"));
        } catch (XPathExpressionException e) {
            throw new IllegalStateException("Cannot read " + xpath + " from pom.xml", e);
        }
    }
}
