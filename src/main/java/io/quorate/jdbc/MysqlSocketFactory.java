package io.quorate.jdbc;

import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.protocol.StandardSocketFactory;
import java.net.Socket;

/** Gives Connector/J sockets that this driver can close. Not for applications. */
public final class MysqlSocketFactory extends StandardSocketFactory {

    @Override
    protected Socket createSocket(PropertySet properties) {
        return LinkSockets.newSocket(properties);
    }
}
