/** Numbers and times as people read them. The browser's own time zone is used. */

/** A span measured exactly: "612 ms", "1.24 s", "2 min 3 s". */
export function span(ms) {
    if (ms < 1000) {
        return `${Math.round(ms)} ms`;
    }
    if (ms < 60_000) {
        return `${(Math.round(ms / 10) / 100).toFixed(2)} s`;
    }
    const seconds = Math.round(ms / 1000);
    return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** A rough age: "now", "4 s", "3 min", "2 h", "5 d". */
export function age(ms) {
    const seconds = Math.round(ms / 1000);
    if (seconds < 1) {
        return "now";
    }
    if (seconds < 90) {
        return `${seconds} s`;
    }
    if (seconds < 5400) {
        return `${Math.round(seconds / 60)} min`;
    }
    return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} d`;
}

export function ago(ms) {
    const text = age(ms);
    return text === "now" ? "just now" : `${text} ago`;
}

/** Whole seconds as operators know them from a server: "0 s", "75 s", "2.5 h". */
export function seconds(value) {
    if (value < 600) {
        return `${value} s`;
    }
    return value < 7200 ? `${Math.round(value / 60)} min` : `${(value / 3600).toFixed(1)} h`;
}

const CLOCK = new Intl.DateTimeFormat("en-GB", {
    hour: "2-digit",
    minute: "2-digit",
    second: "2-digit",
    fractionalSecondDigits: 3,
});
const DAY = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", year: "numeric" });

/** "14:03:07.412" of an instant given in milliseconds. */
export function clock(at) {
    return CLOCK.format(at);
}

/** The short name of the browser's time zone, such as "UTC" or "GMT+2". */
export function ownZone() {
    const parts = new Intl.DateTimeFormat("en-GB", { timeZoneName: "short" }).formatToParts(Date.now());
    return parts.find((part) => part.type === "timeZoneName")?.value;
}

/** The same with the day in front when it is not the day of `now`. */
export function moment(at, now) {
    return DAY.format(at) === DAY.format(now) ? clock(at) : `${DAY.format(at)}, ${clock(at)}`;
}

export function count(number, one, many) {
    return `${number} ${number === 1 ? one : many}`;
}

/** Splits "host:port" at its last colon; IPv6 hosts keep their brackets. */
export function hostAndPort(key) {
    const colon = key.lastIndexOf(":");
    return colon < 0 ? [key, ""] : [key.slice(0, colon), key.slice(colon)];
}

let hiddenHostText = "";

/** Sets RemoveTextFromHostnameDisplay. */
export function setHiddenHostText(text) {
    hiddenHostText = text;
}

/** A server's key for display. */
export function shortName(key) {
    const [host, port] = hostAndPort(key);
    return (host.replace(hiddenHostText, "") || host) + port;
}

/** The alias, or the shortened name of a cluster without one. */
export function clusterTitle({ alias, name }) {
    return alias && alias !== name ? alias : shortName(name);
}

/** Capitalises a leading plain word; host names and commands stay as they are. */
export function sentence(text) {
    return text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
}

/** An analysis code as the node's labels spell it: "dead_primary" becomes "Dead primary". */
export function codeLabel(code) {
    const words = code.replace("semi_sync", "semi-sync").replace("co_primary", "co-primary").replaceAll("_", " ");
    return words.charAt(0).toUpperCase() + words.slice(1);
}

export const byName = new Intl.Collator("en", { numeric: true }).compare;

/** Converts the UTC instants in a message to the browser's time zone. */
export function inOwnTime(text) {
    return text.replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:[\d.]+Z/g, (instant) =>
        Number.isNaN(Date.parse(instant)) ? instant : moment(Date.parse(instant), Date.now()),
    );
}

/** The reason of a downtime or maintenance. A failover stores a keyword, which scripts rely on. */
export function reasonText({ reason }) {
    return reason === "lost-in-recovery" ? "left behind by a failover" : reason || "no reason given";
}
