package com.example.stores;

import com.mongodb.ReadConcern;
import com.mongodb.TransactionOptions;
import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;

/** Writes a batch and its checkpoint in one fenced MongoDB transaction. */
abstract class MongoFence {

  abstract long loadCheckpoint(ClientSession session);

  abstract boolean writeBatch(ClientSession session, long checkpoint);

  void step(MongoClient mongo, long token) {
    var fencing = mongo.getDatabase("shop").getCollection("fencing");
    var options =
        TransactionOptions.builder()
            .readConcern(ReadConcern.SNAPSHOT)
            .writeConcern(WriteConcern.MAJORITY)
            .build();
    try (ClientSession session = mongo.startSession()) {
      session.withTransaction(
          () -> {
            fencing.updateOne(
                session,
                Filters.and(Filters.eq("_id", "invoices"), Filters.lte("token", token)),
                Updates.combine(Updates.set("token", token), Updates.inc("writes", 1L)),
                new UpdateOptions().upsert(true));
            return writeBatch(session, loadCheckpoint(session)); // also saves the new checkpoint
          },
          options);
    }
  }
}
