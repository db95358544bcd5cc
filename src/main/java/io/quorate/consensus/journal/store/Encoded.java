package io.quorate.consensus.journal.store;

/** A serialized object: the bytes, and what is needed to read them again (Akka's serializer id and manifest). */
public final class Encoded {

    private final int serializerId;
    private final String manifest;
    private final byte[] bytes;

    /** The bytes are not copied, so the caller must not modify them afterwards. */
    public Encoded(int serializerId, String manifest, byte[] bytes) {
        this.serializerId = serializerId;
        this.manifest = manifest;
        this.bytes = bytes;
    }

    public int serializerId() {
        return serializerId;
    }

    /** Empty for serializers that need none. */
    public String manifest() {
        return manifest;
    }

    public byte[] bytes() {
        return bytes;
    }

    int size() {
        return bytes.length;
    }
}
