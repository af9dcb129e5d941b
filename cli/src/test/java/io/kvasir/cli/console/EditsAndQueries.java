package io.kvasir.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.util.List;
import java.util.Optional;

/// The part of [ConsoleBrowserIT] that checks that edits change only what the user changed, and
/// that queries return what was asked for.
final class EditsAndQueries extends ConsoleDriver {
    private static final String TABLE = "Edits";
    private static final Item KEY = Item.of("id", AttributeValue.of("a"));
    private static final String VALUE = "[aria-label='Value of v']";
    private static final String TOP = "dialog:last-of-type";

    /// Lets a step put a function around the page's next request to a path, as a bad network would.
    private static final String INTERCEPTOR =
            """
            window.intercept = {};
            window.send ??= fetch.bind(window);
            window.fetch = (url, options) => {
              const name = new URL(url).pathname.split('/').pop();
              const around = intercept[name] ?? ((request) => request());
              delete intercept[name];
              return around(() => send(url, options));
            };
            """;

    private final KvasirClient client;

    EditsAndQueries(Browser browser, KvasirClient client) {
        this.browser = browser;
        this.client = client;
    }

    void run() throws Exception {
        client.createTable(TABLE, KeySchema.of("id", KeyType.S));
        browser.evaluate(INTERCEPTOR);
        keepsCarriageReturns();
        confirmsTheDifference();
        rejectsADuplicateKey();
        asksBeforeDiscardingEdits();
        opensOneEditorOnADoubleClick();
        showsASaveThatWasCanceledTooLate();
        repeatsASaveWhoseResponseWasLost();
        deletesOnlyTheItemThatWasOpened();
        showsWhatADeleteCouldNotCheck();
        filtersByPath();
        reportsAWriteAsSucceeded();
        recognizesASelectAfterComments();
        waitsForARestore();
        trimsNamesAndShowsTheirSpaces();
        trimsTheTtlAttribute();
        changesTheCapacityModeOfIndexes();
    }

    private void keepsCarriageReturns() throws Exception {
        open(item("one\r\ntwo\rthree␍"));
        append("!");
        save();
        assertThat(stored()).contains(item("one\r\ntwo\rthree␍!"));
    }

    private void confirmsTheDifference() throws Exception {
        open(item("x".repeat(1000)).with("m", mapOfZ("old")));
        append("end");
        enter("[aria-label='Value of m']", "{\"same\": {\"S\": \"1\"}, \"z\": {\"N\": \"2\"}}");
        press("Save");
        see(TOP, "xend\"", "− m.z: \"old\" (string)", "+ m.z: 2 (number)");
        assertThat(text(TOP)).doesNotContain("same", "x".repeat(100));
        requireReadable("difference");
        press("Cancel");
        cancel();
    }

    private void rejectsADuplicateKey() throws Exception {
        open(KEY.with("v", mapOfZ("old")));
        enter(VALUE, "{\"k\": {\"M\": {\"a\": {\"S\": \"{\"}, \"\\u0061\": {\"S\": \"2\"}}}}");
        press("Save");
        see("dialog [role=alert]", "The key a appears twice in the value of v");
        enter(VALUE, "{\"a\": {\"M\": {\"a\": {\"S\": \"a\"}}}, \"S\": {\"S\": \"\\\"S\\\":\"}}");
        save();
    }

    private void asksBeforeDiscardingEdits() throws Exception {
        open(item("old"));
        append("!");
        // The browser itself ignores a page's objection to the second Escape in a row.
        for (int i = 0; i < 2; i++) {
            browser.press("Escape");
            see(TOP, "Discard your edits?");
            browser.press("Escape");
            awaitDialogs(1);
        }
        go("tables");
        press("Cancel");
        awaitDialogs(1);
        until("document.querySelector(\"" + VALUE + "\").value === 'old!'");
        browser.press("Escape");
        press("Discard");
        awaitDialogs(0);
        assertThat(stored()).contains(item("old"));
    }

    private void opensOneEditorOnADoubleClick() throws Exception {
        list(item("old"));
        browser.evaluate(
                """
                (async () => {
                  const { json } = Response.prototype;
                  let responses = 0;
                  await new Promise((done) => {
                    Response.prototype.json = async function () {
                      const found = await json.call(this);
                      if (this.url.endsWith('GetItem') && ++responses === 2) setTimeout(done);
                      return found;
                    };
                    items.querySelector('button').click();
                    items.querySelector('button').click();
                  });
                  Response.prototype.json = json;
                })()
                """);
        awaitDialogs(1);
        browser.press("Escape");
        awaitDialogs(0);
    }

    private void showsASaveThatWasCanceledTooLate() throws Exception {
        open(item("old"));
        enter(VALUE, "late");
        intercept("UpdateItem", "new Promise((go) => { window.release = go; }).then(request)");
        press("Save");
        press("Change");
        until("'release' in window");
        awaitDialogs(1);
        browser.press("Escape");
        awaitDialogs(0);
        browser.evaluate("release()");
        see("#items", "late");
    }

    private void repeatsASaveWhoseResponseWasLost() throws Exception {
        open(item("old"));
        enter(VALUE, "lost");
        intercept("UpdateItem", "request().then(() => Promise.reject(new TypeError()))");
        press("Save");
        press("Change");
        see("dialog [role=alert]", "may have been applied");
        save();
        see("#items", "lost");
        see("#toast", "Item saved");
    }

    /// The item has more attributes than one condition can compare.
    private void deletesOnlyTheItemThatWasOpened() throws Exception {
        Item wide = item("old");
        for (int i = 0; i < 160; i++) {
            wide = wide.with("w" + i, AttributeValue.of("x"));
        }
        open(wide);
        Item added = wide.with("added", AttributeValue.of("x"));
        put(added);
        delete();
        see("dialog [role=alert]", "Nothing was deleted");
        assertThat(stored()).contains(added);

        put(wide);
        deleteWhileAnotherClientPuts(wide.with("v", AttributeValue.of("new")));
        see("dialog [role=alert]", "Nothing was deleted");
        assertThat(stored()).isPresent();

        put(wide);
        delete();
        see("main", "No items.");
        assertThat(stored()).isEmpty();
    }

    private void showsWhatADeleteCouldNotCheck() throws Exception {
        open(item("old"));
        deleteWhileAnotherClientPuts(item("old").with("added", AttributeValue.of("rescued")));
        see(TOP, "Another client changed the item", "rescued");
        press("Close");
        awaitDialogs(0);
    }

    private void deleteWhileAnotherClientPuts(Item item) throws Exception {
        browser.evaluate("delete window.release");
        intercept("DeleteItem", "new Promise((go) => { window.release = go; }).then(request)");
        delete();
        until("'release' in window");
        put(item);
        browser.evaluate("release()");
    }

    private void filtersByPath() throws Exception {
        list(
                KEY.with("m", mapOfZ("deep"))
                        .with("l", new AttributeValue.ListValue(List.of(AttributeValue.of("head"))))
                        .with("id.x", AttributeValue.of("dotted")));
        press("Add filter");
        filter("m.z", "=", "deep", "1 item");
        filter("m.z", "<>", "deep", "0 items");
        filter("l[0]", "=", "head", "1 item");
        filter("\"m.z\"", "=", "deep", "0 items");
        click("[value=Query]");
        enter("#keys [name=value]", "a");
        filter("id.x", "=", "dotted", "1 item");
    }

    private void filter(String path, String operator, String value, String found) throws Exception {
        enter("#filters [name=attribute]", path);
        browser.evaluate("filters.querySelector('[name=operator]').value = '" + operator + "'");
        enter("#filters [name=value]", value);
        browser.evaluate("document.getElementById('result-status').replaceChildren()");
        press("Run");
        see("#result-status", found);
    }

    private void reportsAWriteAsSucceeded() throws Exception {
        put(item("old"));
        go("partiql");
        enter("#statement", "-- select\nUPDATE Edits SET v = 'new' WHERE id = 'a'");
        press("Run");
        see("dialog", "It may change data");
        press("Run");
        see("#result-status", "The statement succeeded");
        assertThat(text("main")).doesNotContain("No items", "0 items");
        enter("#statement", "UPDATE Edits SET v = 'newer' WHERE id = 'a' RETURNING ALL OLD *");
        press("Run");
        see("dialog", "It may change data");
        press("Run");
        see("#items", "new");
    }

    private void recognizesASelectAfterComments() throws Exception {
        put(item("selected"));
        go("");
        go("partiql");
        enter("#statement", "-- one\n/* two\n */ SELECT * FROM Edits");
        press("Run");
        see("#items", "selected");
    }

    /// Edits the real response, because a small restore ends before the page could see it.
    private void waitsForARestore() throws Exception {
        put(item("restored"));
        go("");
        intercept(
                "table",
                "request().then((response) => response.json()).then((found) =>"
                        + " Response.json({ ...found, restored: true, table: { ...found.table, state: 'CREATING' } }))");
        browser.evaluate(
                "window.shown = ''; new MutationObserver(() => { shown += main.textContent.slice(0, 200); }).observe(main, { childList: true, subtree: true })");
        go("tables/Edits/items");
        see("#items", "restored");
        assertThat(browser.evaluate("shown").asText()).contains("Edits is being restored");
    }

    private void trimsNamesAndShowsTheirSpaces() throws Exception {
        open(KEY.with("spaced ", AttributeValue.of("x")));
        see("dialog", "\"spaced \"");
        press("Add attribute");
        browser.type("v ");
        enter("[aria-label='Value of the new attribute']", "new");
        save();
        assertThat(stored()).contains(item("new").with("spaced ", AttributeValue.of("x")));
    }

    private void trimsTheTtlAttribute() throws Exception {
        go("tables/Edits");
        press("Change TTL");
        enter("[name=attribute]", "exp ");
        enter("[name=confirmation]", TABLE);
        press("Turn on");
        awaitDialogs(0);
        assertThat(client.describeExpiry(TABLE).attribute()).contains("exp");
    }

    private void changesTheCapacityModeOfIndexes() throws Exception {
        go("");
        go("tables/Edits");
        press("Create index");
        browser.type("by-v");
        browser.press("Tab");
        browser.type("v");
        press("Create");
        see("#indexes", "by-v", "on demand");
        chooseMode("provisioned");
        enter("[name=readUnits]", "700");
        enter("[name=writeUnits]", "800");
        press("Save");
        see("#indexes", "provisioned: 700 read units/s, 800 write units/s");
        chooseMode("onDemand");
        see("dialog", "also become on demand", "by-v");
        press("Save");
        see("#indexes", "on demand");
        press("Change capacity of by-v");
        until("document.querySelector('[name=mode]').disabled");
        cancel();
    }

    private void chooseMode(String mode) throws Exception {
        press("Change capacity");
        browser.evaluate(
                "Object.assign(document.querySelector('[name=mode]'), { value: '%s' }).dispatchEvent(new Event('change'))"
                        .formatted(mode));
    }

    private void list(Item item) throws Exception {
        put(item);
        go("");
        go("tables/Edits/items");
        see("#result-status", "1 item");
    }

    private void open(Item item) throws Exception {
        list(item);
        press("Open");
        see("dialog", "Item in Edits");
    }

    private void append(String text) throws Exception {
        browser.evaluate(
                "document.querySelector(\""
                        + VALUE
                        + "\").focus(); document.activeElement.setSelectionRange(1e6, 1e6)");
        browser.type(text);
    }

    private void save() throws Exception {
        press("Save");
        press("Change");
        awaitDialogs(0);
    }

    private void delete() throws Exception {
        press("Delete");
        see(TOP, "Delete this item");
        press("Delete");
    }

    private void cancel() throws Exception {
        awaitDialogs(1);
        press("Cancel");
        awaitDialogs(0);
    }

    private void awaitDialogs(int count) {
        until("document.querySelectorAll('dialog').length === " + count);
    }

    /// @param response an expression that may call `request()`
    private void intercept(String name, String response) throws Exception {
        browser.evaluate("intercept.%s = (request) => %s".formatted(name, response));
    }

    private void put(Item item) {
        client.put(PutItem.into(TABLE, item));
    }

    private Optional<Item> stored() {
        return client.get(GetItem.from(TABLE, KEY).strong()).item();
    }

    private static Item item(String value) {
        return KEY.with("v", AttributeValue.of(value));
    }

    private static AttributeValue mapOfZ(String value) {
        return new AttributeValue.MapValue(
                Item.of("same", AttributeValue.of("1"))
                        .with("z", AttributeValue.of(value))
                        .attributes());
    }
}
