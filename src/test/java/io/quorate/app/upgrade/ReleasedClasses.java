package io.quorate.app.upgrade;

/** Finds a class in the build of another version. */
public final class ReleasedClasses {

    private ReleasedClasses() {}

    /** In the releases up to {@code 8a8908ac}, the subpackages of {@code consensus} are top-level packages. */
    public static Class<?> load(ClassLoader release, String currentName) throws ClassNotFoundException {
        try {
            return release.loadClass(currentName);
        } catch (ClassNotFoundException olderBuild) {
            return release.loadClass(currentName.replace(".consensus.", "."));
        }
    }
}
