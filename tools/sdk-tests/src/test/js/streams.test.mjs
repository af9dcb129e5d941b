// The streams client of the AWS SDK for JavaScript against the endpoint in KVASIR_ENDPOINT.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import {
  CreateTableCommand,
  DeleteItemCommand,
  DeleteTableCommand,
  DynamoDBClient,
  PutItemCommand,
  waitUntilTableExists,
} from '@aws-sdk/client-dynamodb'
import {
  DescribeStreamCommand,
  DynamoDBStreamsClient,
  GetRecordsCommand,
  GetShardIteratorCommand,
  ListStreamsCommand,
} from '@aws-sdk/client-dynamodb-streams'

const TableName = 'streamed-to-javascript'
const settings = {
  endpoint: process.env.KVASIR_ENDPOINT,
  region: 'us-east-1',
  credentials: { accessKeyId: 'any', secretAccessKey: 'any' },
  maxAttempts: 1,
}
const tables = new DynamoDBClient(settings)
const streams = new DynamoDBStreamsClient(settings)

test('changes are read from the first to the last', async () => {
  await tables.send(new CreateTableCommand({
    TableName,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
    KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
    StreamSpecification: { StreamEnabled: true, StreamViewType: 'NEW_IMAGE' },
  }))
  await waitUntilTableExists({ client: tables, minDelay: 1, maxWaitTime: 60 }, { TableName })
  const Key = { id: { S: 'a' } }
  await tables.send(new PutItemCommand({ TableName, Item: { ...Key, data: { B: Uint8Array.of(1, 2) } } }))
  await tables.send(new DeleteItemCommand({ TableName, Key }))

  const { Streams } = await streams.send(new ListStreamsCommand({ TableName }))
  assert.equal(Streams.length, 1)
  const { StreamArn } = Streams[0]
  const { StreamDescription } = await streams.send(new DescribeStreamCommand({ StreamArn }))
  assert.equal(StreamDescription.StreamStatus, 'ENABLED')
  // Stream reads are eventually consistent, so one pass may miss the latest records.
  const deadline = Date.now() + 60_000
  let records = []
  while (records.length < 2 && Date.now() < deadline) {
    await setTimeout(100)
    records = []
    for (const { ShardId } of StreamDescription.Shards) {
      const { ShardIterator } = await streams.send(new GetShardIteratorCommand({
        StreamArn, ShardId, ShardIteratorType: 'TRIM_HORIZON',
      }))
      records.push(...(await streams.send(new GetRecordsCommand({ ShardIterator }))).Records)
    }
  }
  assert.deepEqual(records.map((record) => record.eventName), ['INSERT', 'REMOVE'])
  assert.deepEqual(records[0].dynamodb.NewImage.data.B, Uint8Array.of(1, 2))
  assert.ok(Math.abs(records[0].dynamodb.ApproximateCreationDateTime - Date.now()) < 120_000)
  await tables.send(new DeleteTableCommand({ TableName }))
})
