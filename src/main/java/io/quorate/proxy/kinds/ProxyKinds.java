package io.quorate.proxy.kinds;

import io.quorate.proxy.ProxyKind;
import io.quorate.proxy.haproxy.HaProxyKind;
import io.quorate.proxy.proxysql.ProxySqlKind;
import java.util.List;

/** The supported kinds of proxy. */
public final class ProxyKinds {

    public static final List<ProxyKind> ALL = List.of(new HaProxyKind(), new ProxySqlKind());

    private ProxyKinds() {}
}
