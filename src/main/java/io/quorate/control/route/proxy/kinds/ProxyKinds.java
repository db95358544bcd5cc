package io.quorate.control.route.proxy.kinds;

import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.control.route.proxy.haproxy.HaProxyKind;
import io.quorate.control.route.proxy.proxysql.ProxySqlKind;
import java.util.List;

/** The supported kinds of proxy. */
public final class ProxyKinds {

    public static final List<ProxyKind> ALL = List.of(new HaProxyKind(), new ProxySqlKind());

    private ProxyKinds() {}
}
