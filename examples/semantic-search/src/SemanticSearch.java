import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.embedding.onnx.allminilml6v2q.AllMiniLmL6V2QuantizedEmbeddingModel;
import java.net.URI;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.SearchResultItem;
import software.amazon.awssdk.services.dynamodb.model.VectorIndex;

/// A shop's help articles, which customers find by meaning instead of by words.
public record SemanticSearch(DynamoDbClient db, EmbeddingModel model) {
    private static final String TABLE = "HelpArticles";
    private static final String INDEX = "by-meaning";
    private static final List<String> ARTICLES =
            List.of(
                    "Reset a forgotten password from the sign-in page.",
                    "Send an item back within 30 days for a full refund.",
                    "Parcels usually arrive within three working days.",
                    "We accept credit cards and bank transfers.",
                    "Close your account and erase your personal data.",
                    "Measure your feet to choose the right shoe size.");
    private static final List<String> QUESTIONS =
            List.of("I can't log in", "How long does shipping take?", "I want my money back");

    void createTable() {
        VectorIndex index =
                VectorIndex.builder()
                        .indexName(INDEX)
                        .vectorAttribute(vector -> vector.attributeName("embedding"))
                        .dimensions((long) model.dimension())
                        .distanceFunction("COSINE")
                        .projection(projection -> projection.projectionType("ALL"))
                        .build();
        try {
            db.createTable(table ->
                    table.tableName(TABLE)
                            .billingMode("PAY_PER_REQUEST")
                            .attributeDefinitions(id -> id.attributeName("id").attributeType("N"))
                            .keySchema(id -> id.attributeName("id").keyType("HASH"))
                            .vectorIndexes(index));
        } catch (ResourceInUseException _) {
            // An earlier run created it.
        }
        db.waiter().waitUntilTableExists(table -> table.tableName(TABLE));
    }

    void put(int id, String text) {
        Map<String, AttributeValue> item =
                Map.of(
                        "id",
                        AttributeValue.fromN(Integer.toString(id)),
                        "text",
                        AttributeValue.fromS(text),
                        "embedding",
                        AttributeValue.fromL(embedding(text)));
        db.putItem(put -> put.tableName(TABLE).item(item));
    }

    List<SearchResultItem> search(String question) {
        return db.searchVectors(search ->
                        search.tableName(TABLE)
                                .indexName(INDEX)
                                .searchVector(embedding(question))
                                .topK(2))
                .searchResults();
    }

    private List<AttributeValue> embedding(String text) {
        return model.embed(text).content().vectorAsList().stream()
                .map(component -> AttributeValue.fromN(component.toString()))
                .toList();
    }

    /// @param arguments the endpoint's URL; that of `kvasir dev` by default
    public static void main(String[] arguments) {
        // The model's tokenizer would otherwise report its use over the network.
        System.setProperty("ai.djl.offline", "true");
        System.setProperty("OPT_OUT_TRACKING", "true");
        URI endpoint = URI.create(arguments.length > 0 ? arguments[0] : "http://127.0.0.1:8000");
        try (DynamoDbClient db =
                DynamoDbClient.builder()
                        .endpointOverride(endpoint)
                        .region(Region.US_EAST_1)
                        .credentialsProvider(() -> AwsBasicCredentials.create("dev", "dev"))
                        .build()) {
            SemanticSearch help =
                    new SemanticSearch(db, new AllMiniLmL6V2QuantizedEmbeddingModel(Runnable::run));
            help.createTable();
            for (int id = 0; id < ARTICLES.size(); id++) {
                help.put(id, ARTICLES.get(id));
            }
            for (String question : QUESTIONS) {
                System.out.println(question);
                for (SearchResultItem result : help.search(question)) {
                    System.out.printf(
                            "  %.2f  %s%n", result.score(), result.item().get("text").s());
                }
            }
        }
    }
}
