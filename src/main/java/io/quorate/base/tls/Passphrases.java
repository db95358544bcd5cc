package io.quorate.base.tls;

import java.nio.file.Path;
import java.util.Optional;

/** Supplies the passphrase of an encrypted key file. */
@FunctionalInterface
public interface Passphrases {

    Optional<char[]> of(Path keyFile);
}
