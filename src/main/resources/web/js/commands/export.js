/** Saves a server's errant transactions as a script for the mysql client. */
/** @import { Command, Json, Request, Resource } from "../types.js" */
import { cursorOf, path, send, withQuery } from "../api.js";
import { count } from "../format.js";

/** @type {(key: string) => Command} */
export function exportTransactions(key) {
    return {
        id: "export-transactions",
        label: "Export transactions",
        subject: key,
        description: "Reads the transactions that exist only on this server, and saves them as SQL. Changes nothing.",
        request: () => ({ method: "GET", path: path`instances/${key}/own-transactions` }),
        run: (request) => save(request, `${key.replace(/[^\w.-]/g, "_")}-errant.sql`),
        showsResult: true,
    };
}

/** @type {(request: Request, fileName: string) => Promise<Resource>} */
async function save(request, fileName) {
    /** @type {Json[]} */
    const transactions = [];
    let cursor = "";
    let total;
    do {
        const { data, problem } = await send({ ...request, path: withQuery(request.path, { cursor }) });
        if (problem) {
            return { problem };
        }
        transactions.push(...data.items);
        total = data.total;
        cursor = data.next ? cursorOf(data.next) : "";
    } while (cursor);
    const href = URL.createObjectURL(new Blob(transactions.map(script), { type: "application/sql" }));
    Object.assign(document.createElement("a"), { href, download: fileName }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);

    const left = transactions.filter((t) => t.trouble).map((t) => ({ instance: t.gtid, reason: t.trouble }));
    const saved = transactions.length - left.length;
    const summary = `${fileName} contains ${saved} of ${count(total, "transaction", "transactions")}.`;
    return { data: { summary, left } };
}

/** @param {Json} transaction */
function script({ gtid, committedAt, file, position, trouble, statements }) {
    const comments = [`${gtid}, committed at ${committedAt}, ${file}:${position}`];
    if (trouble) {
        comments.push(`NOT EXPORTED: ${trouble}; mysqlbinlog can show it`);
    }
    const lines = [
        ...comments.map((comment) => `-- ${comment.replace(/[\r\n]/g, " ")}`),
        ...statements.map((/** @type {string} */ statement) => `${statement};`),
    ];
    return `${lines.join("\n")}\n\n`;
}
