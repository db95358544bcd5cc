package io.quorate.model;

/**
 * A server's location, from host name patterns or configured queries. Values that are not configured are empty.
 *
 * @param region a group of data centers
 * @param environment a name such as {@code prod}
 */
public record ServerLocation(String dataCenter, String region, String environment) {

    public static final ServerLocation UNKNOWN = new ServerLocation("", "", "");

    /** The region is not compared. */
    public boolean hasSameDataCenterAndEnvironment(ServerLocation other) {
        return dataCenter.equals(other.dataCenter) && environment.equals(other.environment);
    }
}
