apiVersion: v2
name: shop
description: A web page, in place of your application.
version: 1.0.0
