package io.quorate.app.process;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarFile;

/**
 * Lists the manifests of Akka's jars only. Akka reads every manifest to check that its modules have the same version.
 * For a signed jar, the JDK then verifies thousands of digests and keeps them in memory.
 */
public final class AkkaManifestLoader extends ClassLoader {

    private AkkaManifestLoader(ClassLoader parent) {
        super(parent);
    }

    /** Applies to the current thread and to the threads that it starts. */
    public static void install() {
        Thread thread = Thread.currentThread();
        thread.setContextClassLoader(new AkkaManifestLoader(thread.getContextClassLoader()));
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        List<URL> resources = Collections.list(super.getResources(name));
        if (name.equals(JarFile.MANIFEST_NAME)) {
            resources.removeIf(url -> !url.getPath().contains("/akka-"));
        }
        return Collections.enumeration(resources);
    }
}
