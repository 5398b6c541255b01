package com.example.stores;

import io.leasehold.fencing.StaleTokenException;
import java.util.UUID;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** An S3 object that keeps its last writer's fencing token in its body. */
record S3Fence(S3Client s3, String bucket, String key) {

  String update(long token, UnaryOperator<String> change) {
    var put = PutObjectRequest.builder().bucket(bucket).key(key);
    String data = "";
    try {
      var object = s3.getObjectAsBytes(get -> get.bucket(bucket).key(key));
      String[] parts = object.asUtf8String().split(" ", 3);
      long seen = Long.parseLong(parts[0]);
      if (seen > token) {
        throw new StaleTokenException(token, seen);
      }
      data = parts[2];
      put.ifMatch(object.response().eTag());
    } catch (NoSuchKeyException firstWrite) {
      put.ifNoneMatch("*");
    }
    data = change.apply(data);
    // The UUID gives each write a new ETag, so that a delayed retry cannot match again.
    s3.putObject(put.build(), RequestBody.fromString(token + " " + UUID.randomUUID() + " " + data));
    return data;
  }
}
