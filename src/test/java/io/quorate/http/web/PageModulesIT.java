package io.quorate.http.web;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the web UI's pure JavaScript modules individually in the browser. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PageModulesIT {

    private Browser browser;
    private WebUiNode node;

    @BeforeAll
    void open() {
        browser = Browser.open();
        node = new WebUiNode();
        browser.navigateTo(node.address());
    }

    @AfterAll
    void close() {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    private String evaluate(String module, String body) {
        return browser.evaluateAsync("import('/web/js/" + module + ".js').then((m) => { " + body + " })");
    }

    /** @param servers space-separated {@code name<source} entries; a name alone has no source */
    private String renderTree(String primary, String servers, String collapsedServers) {
        return evaluate("topology", """
                const servers = '%s'.split(' ').map((text) => {
                  const [key, above] = text.split('<');
                  return { key, above: above ?? null, isCoPrimary: false, replication: above ? {} : null };
                });
                const rows = m.treeRows({ primary: '%s', servers }, new Set('%s'.split(' ')));
                return rows.map((r) => '+'.repeat(r.level) + r.server.key + (r.hidden ? '(' + r.hidden + ')' : ''))
                  .join(' ');
                """.formatted(servers, primary, collapsedServers));
    }

    @Test
    void drawsIntermediateSourcesFirstAndSortsOtherReplicasNumerically() {
        assertThat(renderTree("a", "a db10<a db9<a mid<a x<mid", "")).isEqualTo("a +mid ++x +db9 +db10");
    }

    @Test
    void drawsEachServerOfAReplicationRingOnceStartingAtThePrimary() {
        assertThat(renderTree("b", "a<c b<a c<b r<c", "")).isEqualTo("b +c ++a ++r");
    }

    @Test
    void drawsAServerWhoseSourceIsMissingAsARoot() {
        assertThat(renderTree("a", "a r<a orphan<missing", "")).isEqualTo("a +r orphan");
    }

    @Test
    void countsTheReplicasHiddenBelowACollapsedServer() {
        assertThat(renderTree("a", "a mid<a x<mid y<mid z<y r<a", "mid")).isEqualTo("a +mid(3) +r");
    }

    @Test
    void formatsDurationsAgesAndAddresses() {
        assertThat(evaluate("format", "return [0, 612, 1240, 59999, 123000].map(m.span).join('|')"))
                .isEqualTo("0 ms|612 ms|1.24 s|60.00 s|2 min 3 s");
        assertThat(evaluate("format", "return [400, 4000, 200000, 7200000].map(m.age).join('|')"))
                .isEqualTo("now|4 s|3 min|2 h");
        assertThat(evaluate("format", "return m.hostAndPort('[2001:db8::1]:3306').join('|')"))
                .isEqualTo("[2001:db8::1]|:3306");
    }

    @Test
    void leavesAGapInALagChartWhereTheLagIsUnknown() {
        assertThat(evaluate("views/lag", "return m.lagPaths([0, 10, null, 5], 10).line"))
                .isEqualTo("M0 40H60V0H120M180 20H240");
    }

    @Test
    void limitsARoleToTheClustersOfItsGrant() {
        String results = evaluate("permissions", """
                const session = { mayWrite: true, signIn: { password: true },
                  grants: [{ role: 'admin', clusters: ['test'] }, { role: 'operator', clusters: ['shop'] }] };
                return [['operator', 'shop'], ['operator', 'test'], ['admin', 'shop'], ['operator', 'pay'], ['operator']]
                  .map(([role, alias]) => m.hasRole(session, role, alias)).join();
                """);

        assertThat(results).isEqualTo("true,true,false,false,false");
    }

    @Test
    void keepsTheFocusWhenEarlierSiblingsAreAddedOrRemoved() {
        String results = evaluate("dom", """
                const box = document.body.appendChild(document.createElement('div'));
                const render = m.renderer(box);
                const page = (hasNotice) => m.h('div', null, m.h('section', null, 'verdict'), hasNotice && m.h('section', null, 'notice'),
                  m.h('div', null, m.h('button', null, 'row')));
                render(page(false));
                const row = box.querySelector('button');
                row.focus();
                const results = [true, false, true].map((hasNotice) => {
                  render(page(hasNotice));
                  return document.activeElement === row && box.querySelectorAll('section').length === (hasNotice ? 2 : 1);
                });
                box.remove();
                return results.join(' ');
                """);
        assertThat(results).isEqualTo("true true true");
    }

    @Test
    void reusesTheElementsOfReorderedSiblings() {
        String results = evaluate("dom", """
                const box = document.createElement('div');
                const render = m.renderer(box);
                const list = (keys) => m.h('ul', null, [...keys].map((k) => m.h('li', { key: k }, k)));
                const elements = () => new Map([...box.querySelectorAll('li')].map((e) => [e.textContent, e]));
                render(list('abcdefg'));
                const original = elements();
                const results = [];
                for (const order of ['gabcdef', 'bcdefga', 'xgfedcbay', 'dac', 'abcdefg']) {
                  render(list(order));
                  const current = elements();
                  results.push([...current.keys()].join('') === order
                    && [...'dac'].every((k) => current.get(k) === original.get(k)));
                }
                return results.join();
                """);

        assertThat(results).isEqualTo("true,true,true,true,true");
    }

    @Test
    void drawsAnUnchangedViewOnlyOnce() {
        String calls = evaluate("dom", """
                const render = m.renderer(document.createElement('div'));
                let calls = 0;
                const view = (text) => { calls++; return m.h('p', null, text); };
                for (const text of ['a', 'a', 'b', 'b', 'a']) render(m.lazy('x', view, text));
                return calls;
                """);

        assertThat(calls).isEqualTo("3");
    }
}
