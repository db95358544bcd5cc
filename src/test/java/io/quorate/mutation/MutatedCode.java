package io.quorate.mutation;

import io.quorate.consensus.raft.core.RaftCore;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles patched source files in memory, and runs a simulation on them in a separate class loader. */
public final class MutatedCode {

    private MutatedCode() {}

    /**
     * Returns a new instance of the simulation that runs on the patched code.
     *
     * @param prefix the name prefix of the classes to reload; must cover the simulation, the patched classes and all
     * classes that use them
     * @param simulationClass a function that takes a seed and returns the violated invariant, or an empty string if
     * none was violated; the class needs a public constructor
     */
    public static LongFunction<String> load(
            List<Patch> patches, String prefix, Class<? extends LongFunction<String>> simulationClass) {
        Loader loader = new Loader(prefix, compile(patches));
        try {
            @SuppressWarnings("unchecked") // the reloaded class implements the same interface
            LongFunction<String> reloadedSimulation = (LongFunction<String>) loader.loadClass(simulationClass.getName())
                    .getDeclaredConstructor()
                    .newInstance();
            return reloadedSimulation;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot instantiate the simulation for " + patches, e);
        }
    }

    private static Map<String, byte[]> compile(List<Patch> patches) {
        Map<String, String> sources = new TreeMap<>();
        for (Patch patch : patches) {
            sources.compute(
                    patch.file(), (file, source) -> patch.applyTo(source == null ? patch.readSource() : source));
        }
        List<JavaFileObject> files = sources.entrySet().stream()
                .map(source -> sourceFile(source.getKey(), source.getValue()))
                .toList();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter compilerOutput = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn", "-parameters", "-classpath", classPath());
        try (InMemoryFileManager output = new InMemoryFileManager(compiler.getStandardFileManager(null, null, null))) {
            if (!compiler.getTask(compilerOutput, output, null, options, null, files)
                    .call()) {
                throw new IllegalStateException("the code with " + patches + " does not compile:\n" + compilerOutput);
            }
            return output.classes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JavaFileObject sourceFile(String file, String source) {
        return new SimpleJavaFileObject(
                URI.create("memory:///io/quorate/" + file + ".java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }
        };
    }

    /** Adds the location of the main classes, because a test launcher may leave it out of {@code java.class.path}. */
    private static String classPath() {
        try {
            Path mainClassesPath = Path.of(RaftCore.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return mainClassesPath + File.pathSeparator + System.getProperty("java.class.path");
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the location of the main classes is not a valid URI", e);
        }
    }

    private static final class InMemoryFileManager extends ForwardingJavaFileManager<StandardJavaFileManager> {
        private final Map<String, byte[]> classes = new HashMap<>();

        InMemoryFileManager(StandardJavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                JavaFileManager.Location location,
                String className,
                JavaFileObject.Kind kind,
                javax.tools.FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("memory:///" + className.replace('.', '/')), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return new ByteArrayOutputStream() {
                        @Override
                        public void close() {
                            classes.put(className, toByteArray());
                        }
                    };
                }
            };
        }
    }

    /** Reloads the classes with the prefix, using the mutated versions where they exist. Delegates all others. */
    private static final class Loader extends ClassLoader {
        private final String prefix;
        private final Map<String, byte[]> mutatedClasses;

        Loader(String prefix, Map<String, byte[]> mutatedClasses) {
            super(MutatedCode.class.getClassLoader());
            this.prefix = prefix;
            this.mutatedClasses = mutatedClasses;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(prefix)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded == null) {
                    byte[] content =
                            mutatedClasses.containsKey(name) ? mutatedClasses.get(name) : readOriginalClass(name);
                    loaded = defineClass(name, content, 0, content.length);
                }
                return loaded;
            }
        }

        private byte[] readOriginalClass(String name) throws ClassNotFoundException {
            try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (file == null) {
                    throw new ClassNotFoundException(name);
                }
                return file.readAllBytes();
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
