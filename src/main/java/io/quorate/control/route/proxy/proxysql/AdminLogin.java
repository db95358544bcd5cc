package io.quorate.control.route.proxy.proxysql;

import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How to log in to an admin interface.
 *
 * @param caFile with TLS, the CAs that may have signed ProxySQL's certificate, which can then have any name. If empty,
 *     the JDK's trust store applies and the certificate must name the host.
 */
record AdminLogin(InstanceKey address, String user, Secret password, boolean usesTls, Optional<Path> caFile) {}
