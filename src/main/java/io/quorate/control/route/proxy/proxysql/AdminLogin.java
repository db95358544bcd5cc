package io.quorate.control.route.proxy.proxysql;

import com.mysql.cj.conf.PropertyDefinitions.SslMode;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How to log in to an admin interface.
 *
 * @param sslMode {@code PREFERRED} verifies no certificate
 * @param caFile with {@code REQUIRED}, the CAs that may have signed ProxySQL's certificate, which can then have any name. If empty,
 *     the JDK's trust store applies and the certificate must name the host.
 */
record AdminLogin(InstanceKey address, String user, Secret password, SslMode sslMode, Optional<Path> caFile) {}
