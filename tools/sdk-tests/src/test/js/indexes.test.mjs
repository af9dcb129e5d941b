// Secondary indexes by the AWS SDK for JavaScript, against the endpoint in KVASIR_ENDPOINT.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { DynamoDB } from '@aws-sdk/client-dynamodb'

const TableName = 'indexed-by-javascript'
const db = new DynamoDB({
  endpoint: process.env.KVASIR_ENDPOINT,
  region: 'us-east-1',
  credentials: { accessKeyId: 'any', secretAccessKey: 'any' },
  maxAttempts: 1,
})

const texts = (...names) => names.map((AttributeName) => ({ AttributeName, AttributeType: 'S' }))
const keys = (partition, sort) => [{ AttributeName: partition, KeyType: 'HASH' }, { AttributeName: sort, KeyType: 'RANGE' }]
const index = (IndexName, ...names) => ({ IndexName, KeySchema: keys(...names), Projection: { ProjectionType: 'ALL' } })
const described = async () => (await db.describeTable({ TableName })).Table

async function songs(IndexName, name, S) {
  const { Items } = await db.query({
    TableName, IndexName, KeyConditionExpression: `${name} = :v`, ExpressionAttributeValues: { ':v': { S } },
  })
  return Items.map((item) => item.song.S)
}

async function becomes(look, expected) {
  const deadline = Date.now() + 60_000
  for (;;) {
    try {
      return assert.deepEqual(await look(), expected)
    } catch (failure) {
      if (Date.now() > deadline) throw failure
      await setTimeout(100)
    }
  }
}

test('indexes are made, read, added and deleted', async () => {
  await db.createTable({
    TableName,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: texts('artist', 'song', 'album'),
    KeySchema: keys('artist', 'song'),
    LocalSecondaryIndexes: [index('by-album', 'artist', 'album')],
  })
  await becomes(async () => (await described()).TableStatus, 'ACTIVE')
  for (const [artist, song, album] of [['nina', 'a', 'z'], ['nina', 'b', 'y'], ['miles', 'c', 'z']]) {
    await db.putItem({ TableName, Item: { artist: { S: artist }, song: { S: song }, album: { S: album } } })
  }
  await becomes(() => songs('by-album', 'artist', 'nina'), ['b', 'a'])

  await db.updateTable({
    TableName,
    AttributeDefinitions: texts('album', 'song'),
    GlobalSecondaryIndexUpdates: [{ Create: index('albums', 'album', 'song') }],
  })
  await becomes(async () => (await described()).GlobalSecondaryIndexes[0].IndexStatus, 'ACTIVE')
  await becomes(() => songs('albums', 'album', 'z'), ['a', 'c'])

  await db.updateTable({ TableName, GlobalSecondaryIndexUpdates: [{ Delete: { IndexName: 'albums' } }] })
  await becomes(async () => (await described()).GlobalSecondaryIndexes, undefined)
  await assert.rejects(songs('albums', 'album', 'z'), { name: 'ValidationException' })
  await db.deleteTable({ TableName })
})

test('a vector index is searched at the same endpoint', async () => {
  const table = { TableName: 'searched-by-javascript' }
  const vector = (...numbers) => numbers.map((number) => ({ N: String(number) }))
  await db.createTable({
    ...table,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: texts('artist', 'song'),
    KeySchema: keys('artist', 'song'),
    VectorIndexes: [{
      IndexName: 'similar',
      VectorAttribute: { AttributeName: 'sound' },
      Dimensions: 2,
      DistanceFunction: 'EUCLIDEAN',
      Projection: { ProjectionType: 'KEYS_ONLY' },
    }],
  })
  await becomes(async () => (await db.describeTable(table)).Table.TableStatus, 'ACTIVE')
  const key = { artist: { S: 'Nina' }, song: { S: 'Sinnerman' } }
  await db.putItem({ ...table, Item: { ...key, sound: { L: vector(3, 4) } } })

  const search = { ...table, IndexName: 'similar', SearchVector: vector(0, 0), TopK: 1 }
  await becomes(async () => (await db.searchVectors(search)).SearchResults, [{ Item: key, Score: 5 }])
})
