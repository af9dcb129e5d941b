package io.kvasir.examples.client;

import io.kvasir.client.InstantAs;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PartitionKey;
import io.kvasir.client.RecordChange;
import io.kvasir.client.RecordTable;
import io.kvasir.client.TakenChange;
import io.kvasir.client.TakenChanges;
import io.kvasir.model.table.StreamView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.SearcherManager;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.QueryBuilder;

/// A full-text search over notes, with a Lucene index that follows the table's change stream.
///
/// Each Lucene commit stores the stream positions with the documents, so a redelivered change is
/// recognized after any crash. An index that is new, or fell behind the stream's retention, is
/// first rebuilt from a scan.
public final class FullTextSearch implements AutoCloseable {
    private static final String NOTES = "SearchNotes";
    private static final int FOUND_MAX = 100;

    record Note(
            @PartitionKey String id,
            String text,
            @InstantAs(InstantAs.Form.EPOCH_SECONDS) Optional<Instant> until) {}

    private final KvasirClient client;
    private final RecordTable<Note> notes;
    private final Analyzer analyzer = new EnglishAnalyzer();
    private final Directory directory;
    private final IndexWriter writer;
    private final SearcherManager searchers;

    /// The sequence number of the last indexed change, by shard.
    private final Map<String, String> positions = new TreeMap<>();

    /// @param dir the index's directory, which only one process may use at a time
    public FullTextSearch(KvasirClient client, Path dir) throws IOException {
        this.client = client;
        notes = client.table(NOTES, Note.class);
        directory = FSDirectory.open(dir);
        boolean isNew = !DirectoryReader.indexExists(directory);
        writer = new IndexWriter(directory, new IndexWriterConfig(analyzer));
        if (isNew) {
            fill();
        } else {
            writer.getLiveCommitData()
                    .forEach(position -> positions.put(position.getKey(), position.getValue()));
        }
        searchers = new SearcherManager(directory, null);
    }

    /// Creates the table of notes. Call this once.
    public static void createTable(KvasirClient client) {
        client.table(NOTES, Note.class).createWithStream(StreamView.NEW_AND_OLD_IMAGES);
        client.updateExpiry(NOTES, Optional.of("until"));
    }

    public void write(String id, String text) {
        notes.put(new Note(id, text, Optional.empty()));
    }

    /// Writes a note that expires at `until`.
    public void write(String id, String text, Instant until) {
        notes.put(new Note(id, text, Optional.of(until)));
    }

    public void delete(String id) {
        notes.delete(id);
    }

    /// Returns the ids of the notes that contain all words after stemming, best match first.
    public List<String> find(String words) throws IOException {
        Query query = new QueryBuilder(analyzer).createBooleanQuery("text", words, Occur.MUST);
        List<String> found = new ArrayList<>();
        if (query == null) {
            return found;
        }
        IndexSearcher searcher = searchers.acquire();
        try {
            for (ScoreDoc each : searcher.search(query, FOUND_MAX).scoreDocs) {
                found.add(searcher.storedFields().document(each.doc).get("id"));
            }
            return found;
        } finally {
            searchers.release(searcher);
        }
    }

    /// Indexes changes until the thread is interrupted.
    public void run() {
        client.group(NOTES, "search").run(this::index);
    }

    private void index(TakenChanges taken) {
        try {
            if (taken.isGap()) {
                fill();
            }
            String shard = taken.stream() + "/" + taken.shardId();
            for (TakenChange each : taken.changes()) {
                if (each.sequenceNumber().compareTo(positions.getOrDefault(shard, "")) > 0) {
                    index(notes.change(each.change()));
                    positions.put(shard, each.sequenceNumber());
                }
            }
            commit();
            searchers.maybeRefreshBlocking();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void index(RecordChange<Note> change) throws IOException {
        Optional<Note> note = change.newRecord();
        if (note.isPresent()) {
            index(note.get());
        } else {
            writer.deleteDocuments(new Term("id", change.oldRecord().orElseThrow().id()));
        }
    }

    private void index(Note note) throws IOException {
        Document document = new Document();
        document.add(new StringField("id", note.id(), Field.Store.YES));
        document.add(new TextField("text", note.text(), Field.Store.NO));
        writer.updateDocument(new Term("id", note.id()), document);
    }

    /// Rebuilds the index from a scan. Concurrent changes arrive through the stream.
    private void fill() throws IOException {
        writer.deleteAll();
        for (Iterator<Note> all = notes.strong().scan().iterator(); all.hasNext(); ) {
            index(all.next());
        }
        commit();
    }

    private void commit() throws IOException {
        writer.setLiveCommitData(Map.copyOf(positions).entrySet());
        writer.commit();
    }

    @Override
    public void close() throws IOException {
        searchers.close();
        writer.close();
        directory.close();
        analyzer.close();
    }
}
