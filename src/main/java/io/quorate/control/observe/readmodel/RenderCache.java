package io.quorate.control.observe.readmodel;

import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Caches output rendered from an immutable view. An entry is valid only within the second in which it was rendered,
 * because the output includes ages. Concurrent callers may both render; both results are correct.
 */
public final class RenderCache {

    private record CachedValue(long second, Object value) {}

    private final ConcurrentHashMap<String, CachedValue> values = new ConcurrentHashMap<>(4);

    /**
     * Returns the cached value, or renders it.
     *
     * @param name the cache key; must always be used with the same type
     * @param second the current time in whole seconds
     */
    public <T> T get(String name, long second, Class<T> type, Supplier<T> render) {
        CachedValue cached = values.get(name);
        if (cached != null && cached.second == second) {
            return type.cast(cached.value);
        }
        T renderedValue = render.get();
        values.put(name, new CachedValue(second, renderedValue));
        return renderedValue;
    }
}
